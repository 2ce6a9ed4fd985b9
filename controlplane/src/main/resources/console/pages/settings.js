// SPDX-License-Identifier: Apache-2.0
// Settings, users and function libraries, and where nodes differ.
import { call } from '../api.js';
import { setSetting, setUser, syncConfiguration } from '../changes.js';
import { h } from '../dom.js';
import { capital, count, date } from '../format.js';
import { submitPlan } from '../review.js';
import { load, poll, state } from '../state.js';
import {
  action,
  badge,
  card,
  code,
  commandLine,
  empty,
  failure,
  field,
  form,
  loaded,
  muted,
  notice,
  pager,
  planButton,
  table,
} from '../widgets.js';

/** @param {string | undefined} value @param {string} absent */
const valueText = (value, absent) => (value === undefined ? muted(absent) : code(value || '""'));

/** A comparison reads every node's whole configuration, so a large cluster is compared less often. */
const PAUSE_MS = { min: 3000, perNode: 60, max: 60_000 };
/** An older comparison no longer counts as proof that the nodes agree. */
const FRESH_MS = 10_000;

/** @param {Api.ConfigurationItem} item @param {Api.ItemVariant} variant */
function variantLine(item, { value, addresses }) {
  const choosable = item.drifts && !item.heldBy && item.stored === undefined && item.kind === 'ITEM_KIND_SETTING' && value !== undefined;
  return h(
    'p',
    {},
    valueText(value, 'Missing'),
    ' ',
    muted(`on ${addresses.length <= 2 ? addresses.join(', ') : count(addresses.length, 'node')}`),
    ' ',
    choosable && planButton('Use everywhere…', setSetting(item.name, value)),
  );
}

/** @param {Api.ConfigurationItem} item @param {boolean} certain whether all nodes were compared a moment ago */
function driftBadge(item, certain) {
  if (item.drifts) return badge('warn', 'Drift');
  if (item.heldBy) return h('a', { href: '#/workflows' }, badge('info', `Set by ${item.heldBy}`));
  if (item.variants.length === 0) return badge('plain', 'Unknown');
  return certain ? badge('good', 'No drift') : badge('plain', 'No drift seen');
}

/** @param {Api.ConfigurationItem} item @param {boolean} certain */
const itemRow = (item, certain) => [
  h('strong', {}, item.name),
  valueText(item.stored, 'Not stored'),
  [
    item.variants.slice(0, 5).map((variant) => variantLine(item, variant)),
    item.stored === undefined && item.remedy && commandLine(item.remedy),
  ],
  driftBadge(item, certain),
];

/** Changes when a node joins, leaves, fails or returns. */
const members = () => state.status?.nodes.map((node) => node.id + node.health).join() ?? '';

/** Compares the nodes regularly, and at once when they change. @param {AbortSignal} signal */
function followConfiguration(signal) {
  /** @type {Loaded<Api.Configuration>} */
  const configuration = {};
  let tried = { ms: 0, members: '' };
  let compared = tried;
  poll(signal, 500, async () => {
    const pauseMs = Math.min(PAUSE_MS.max, Math.max(PAUSE_MS.min, PAUSE_MS.perNode * (state.status?.nodes.length ?? 0)));
    if (Date.now() - tried.ms < pauseMs && tried.members === members()) return;
    const started = { ms: Date.now(), members: members() };
    await load(configuration, () => call('ConfigurationService/Get'));
    tried = { ...started, ms: Date.now() };
    if (!configuration.error) compared = started;
  });
  return {
    configuration,
    isCertain: () =>
      !configuration.error &&
      configuration.value?.unanswered.length === 0 &&
      compared.members === members() &&
      Date.now() - compared.ms < FRESH_MS,
  };
}

/** @type {PageSetup} */
export function settings({ signal }) {
  const { configuration, isCertain } = followConfiguration(signal);
  const history = poll(signal, PAUSE_MS.min, () => call('ConfigurationService/List'));
  /** @type {Record<'setting' | 'user', Loaded<Api.Plan>>} */
  const attempts = { setting: {}, user: {} };
  const pagers = { SETTING: pager(20), USER: pager(20), LIBRARY: pager(20), history: pager(10) };

  /** @param {Api.ConfigurationItem[]} all @param {'SETTING' | 'USER' | 'LIBRARY'} kind @param {string} none */
  function items(all, kind, none) {
    const certain = isCertain();
    const ofKind = all.filter((item) => item.kind === `ITEM_KIND_${kind}`).sort((a, b) => Number(b.drifts) - Number(a.drifts));
    return ofKind.length === 0
      ? empty(none)
      : pagers[kind](ofKind, (shown) =>
          table(
            ['Name', 'Stored', 'On the nodes', '#State'],
            shown.map((item) => itemRow(item, certain)),
          ),
        );
  }

  return () =>
    loaded(configuration, 'Reading the configuration of all nodes…', ({ version, items: all, unanswered }) => {
      const drifting = all.filter((item) => item.drifts);
      return [
        drifting.length > 0 &&
          notice(
            'warn',
            h(
              'div.toolbar',
              {},
              `The nodes differ in ${count(drifting.length, 'item')}.`,
              drifting.some((item) => item.stored !== undefined) && planButton('Apply the stored values…', syncConfiguration()),
            ),
          ),
        unanswered.length > 0 && notice('warn', `${count(unanswered.length, 'node')} did not answer: ${unanswered.slice(0, 5).join(', ')}`),
        card(
          'Settings',
          muted(version === '0' ? 'Nothing is stored yet' : `Version ${version}`),
          items(all, 'SETTING', 'No setting is stored, and no difference was seen.'),
          form(
            (value) => submitPlan(setSetting(value('name'), value('value')), attempts.setting, signal),
            field('Setting', 'name', { required: true, placeholder: 'maxmemory' }),
            field('Value', 'value', { placeholder: '2gb' }),
            action('Set everywhere…', 'admin', undefined),
          ),
          failure(attempts.setting.error),
        ),
        card(
          'Users',
          muted('Set passwords with clusterctl user set'),
          items(all, 'USER', 'No users.'),
          form(
            (value) => submitPlan(setUser(value('user'), value('rules')), attempts.user, signal),
            field('User', 'user', { required: true, placeholder: 'app' }),
            field('Rules', 'rules', { required: true, placeholder: '~app:* +@read' }),
            action('Set user…', 'admin', undefined),
          ),
          failure(attempts.user.error),
        ),
        card('Function libraries', null, items(all, 'LIBRARY', 'No libraries.')),
        card(
          'History',
          null,
          loaded(history, 'Loading…', ({ versions }) =>
            versions.length === 0
              ? empty('No versions.')
              : pagers.history(versions, (shown) =>
                  table(
                    ['Version', 'Change', 'Caller', 'When'],
                    shown.map((one) => [
                      one.version,
                      capital(one.changes),
                      one.workflow?.caller,
                      one.workflow && date(one.workflow.createdMs),
                    ]),
                  ),
                ),
          ),
        ),
      ];
    });
}
