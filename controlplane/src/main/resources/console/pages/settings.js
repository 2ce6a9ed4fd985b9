// SPDX-License-Identifier: Apache-2.0
// Settings, users and function libraries, and where nodes differ.
import { call } from '../api.js';
import { setSetting, setUser, syncConfiguration } from '../changes.js';
import { h } from '../dom.js';
import { capital, count, date } from '../format.js';
import { openPlan } from '../review.js';
import { poll } from '../state.js';
import { action, badge, card, code, empty, field, form, loaded, muted, notice, pager, planButton, table } from '../widgets.js';

/** @param {string | undefined} value @param {string} absent */
const valueText = (value, absent) => (value === undefined ? muted(absent) : code(value || '""'));

/** @param {Api.ConfigurationItem} item */
const itemRow = (item) => [
  h('strong', {}, item.name),
  valueText(item.stored, 'Not stored'),
  item.variants
    .slice(0, 5)
    .map(({ value, addresses }) =>
      h(
        'p',
        {},
        valueText(value, 'Missing'),
        ' ',
        muted(`on ${addresses.length <= 2 ? addresses.join(', ') : count(addresses.length, 'node')}`),
      ),
    ),
  item.drifts ? badge('warn', 'Drift') : item.variants.length === 0 ? badge('plain', 'Unknown') : badge('good', 'No drift'),
];

/** @type {PageSetup} */
export function settings({ signal }) {
  const configuration = poll(signal, 60_000, () => call('ConfigurationService/Get'));
  const history = poll(signal, 60_000, () => call('ConfigurationService/List'));
  const pagers = { SETTING: pager(20), USER: pager(20), LIBRARY: pager(20), history: pager(10) };

  /** @param {Api.ConfigurationItem[]} all @param {'SETTING' | 'USER' | 'LIBRARY'} kind @param {string} none */
  function items(all, kind, none) {
    const ofKind = all.filter((item) => item.kind === `ITEM_KIND_${kind}`).sort((a, b) => Number(b.drifts) - Number(a.drifts));
    return ofKind.length === 0
      ? empty(none)
      : pagers[kind](ofKind, (shown) => table(['Name', 'Stored', 'On the nodes', '#State'], shown.map(itemRow)));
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
          items(all, 'SETTING', 'No setting is stored, and the nodes agree.'),
          form(
            (value) => openPlan(setSetting(value('name'), value('value'))),
            field('Setting', 'name', { required: true, placeholder: 'maxmemory' }),
            field('Value', 'value', { placeholder: '2gb' }),
            action('Set everywhere…', 'admin', undefined),
          ),
        ),
        card(
          'Users',
          muted('Set passwords with clusterctl user set'),
          items(all, 'USER', 'No users.'),
          form(
            (value) => openPlan(setUser(value('user'), value('rules'))),
            field('User', 'user', { required: true, placeholder: 'app' }),
            field('Rules', 'rules', { required: true, placeholder: '~app:* +@read' }),
            action('Set user…', 'admin', undefined),
          ),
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
