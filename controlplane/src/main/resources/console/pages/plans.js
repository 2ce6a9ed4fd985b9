// SPDX-License-Identifier: Apache-2.0
// Proposes plans, shows their effect, and starts them after approval.
import { sentence } from '../advice.js';
import { call } from '../api.js';
import { rebalance, recover, spreadReplicas } from '../changes.js';
import { confirmChange } from '../confirm.js';
import { h } from '../dom.js';
import { bytes, capital, clusterctl, count, duration, percent, ranges, whole } from '../format.js';
import { copiesCard, dataLossCard, inventoryCard } from '../recovery.js';
import { openPlan, review } from '../review.js';
import { redraw } from '../state.js';
import { action, bar, card, commandLine, empty, facts, field, loaded, muted, notice, pager, planButton, table } from '../widgets.js';

/** @type {[Change, string][]} */
const GOALS = [
  [rebalance('ops'), 'Gives each shard the same number of commands per second.'],
  [rebalance('cpu'), 'Evens out CPU time, for commands of very different cost.'],
  [rebalance('memory'), 'Gives each shard the same amount of data.'],
  [rebalance('slots'), 'Gives each shard the same number of slots, also new shards.'],
  [spreadReplicas(), 'Puts the copies of each shard into different zones and onto different hosts.'],
  [recover(), 'Serves all slots again without the nodes that are gone for good.'],
];

/** @param {Change} change @param {Api.Plan} plan */
function approve(change, plan) {
  // The same id makes a repeated request name the same workflow.
  const requestId = `console-${crypto.getRandomValues(new Uint32Array(3)).join('-')}`;
  const recovers = plan.kind === 'RECOVER';
  const basis = plan.kind === 'CHANGE_CONFIGURATION' ? 'the stored configuration has' : 'slots or roles have';
  confirmChange({
    title: `${change.title}?`,
    text: `This starts ${count(plan.steps.length, 'step')}. It is refused if ${basis} changed since the plan was made.`,
    verb: 'Start',
    warnings: plan.warnings.map((warning) => sentence(warning, plan.advice)),
    consent: recovers ? 'The nodes that are down are gone for good. They can never rejoin with their data.' : undefined,
    fields: () => [
      field('Reason (optional)', 'reason'),
      plan.slotsToMove > 0 && field('Slots per second (optional)', 'limit', { type: 'number', min: 1, max: 16384 }),
    ],
    line: (value) => {
      const options = [
        // clusterctl would take such a word for an option or a file.
        ...(value('reason') ? (/^[-@]/.test(value('reason')) ? [`--reason=${value('reason')}`] : ['--reason', value('reason')]) : []),
        ...(value('limit') ? ['--slots-per-second', value('limit')] : []),
      ];
      // Options go before a `--`.
      const end = change.args.indexOf('--');
      return clusterctl(...change.args.toSpliced(end < 0 ? change.args.length : end, 0, ...options));
    },
    run: async (value) => {
      await call('WorkflowService/Start', {
        planId: plan.id,
        planHash: plan.hash,
        requestId,
        reason: value('reason'),
        slotsPerSecondMax: Number(value('limit')),
      });
      review.current = undefined;
      location.hash = '#/workflows';
    },
    replan: () => openPlan(change),
  });
}

/** @param {Api.Plan} plan @param {ReturnType<typeof pager>} paged */
function beforeAndAfter(plan, paged) {
  /** @type {((value: number) => string) | undefined} */
  const byLoad = {
    LOAD_METRIC_UNSPECIFIED: undefined,
    LOAD_METRIC_OPS: (/** @type {number} */ value) => `${whole(value)} commands/s`,
    LOAD_METRIC_CPU: percent,
    LOAD_METRIC_MEMORY: bytes,
  }[plan.metric];
  const rows = plan.shards.map((shard) => ({
    shard,
    values: byLoad ? [shard.loadBefore, shard.loadAfter] : [shard.slotsBefore, shard.slotsAfter],
  }));
  const max = Math.max(...rows.flatMap((row) => row.values));
  return paged(rows, (shown) =>
    table(
      ['Primary', 'Before', 'After', '#Slots'],
      shown.map(({ shard, values }) => [
        shard.primaryAddress,
        ...values.map((value, after) =>
          h(
            after ? 'div.meter' : 'div.meter.before',
            {},
            bar(value, max, after ? 'After' : 'Before'),
            byLoad ? byLoad(value) : count(value, 'slot'),
          ),
        ),
        `${whole(shard.slotsBefore)} → ${whole(shard.slotsAfter)}`,
      ]),
    ),
  );
}

/** @type {PageSetup} */
export function plans() {
  const [shardPages, movePages, stepPages, copyPages, inventoryPages] = [pager(12), pager(8), pager(8), pager(12), pager(18)];
  const discard = () => {
    review.current = undefined;
    redraw();
  };
  return (status) => {
    if (!review.current) {
      return card(
        'Propose a plan',
        muted('Nothing changes until you approve it'),
        h(
          'ul.rows.goals',
          {},
          GOALS.map(([change, text]) =>
            h(
              'li',
              {},
              h('div', {}, h('h3', {}, change.title), h('p', {}, text)),
              commandLine(clusterctl(...change.args)),
              planButton('Propose', change),
            ),
          ),
        ),
      );
    }
    const { change, plan: proposed, check } = review.current;
    const plan = proposed.value;
    return [
      card(
        change.title,
        h(
          'div.actions',
          {},
          action('Discard', 'viewer', discard),
          !!plan?.steps.length && action('Approve…', change.role, () => approve(change, plan), '.primary'),
        ),
        commandLine(clusterctl(...change.args)),
        !change.propose && h('p', {}, 'This recovery needs your decision. Compare the copies, and run the command in a shell.'),
        change.propose &&
          loaded(
            proposed,
            change.args.includes('--by') ? 'Making the plan. A plan by load measures for five seconds…' : 'Making the plan…',
            (made) => [
              made.warnings.map((warning) => notice('warn', sentence(warning, made.advice))),
              made.steps.length === 0 && empty('There is nothing to change.'),
              made.slotsToMove > 0 &&
                facts([
                  ['Slots to move', whole(made.slotsToMove)],
                  ['Keys', whole(made.keysToMove)],
                  ['Data', bytes(made.bytesToMove)],
                  ['Estimated time', duration(Math.ceil(made.etaSeconds) * 1e6)],
                ]),
            ],
          ),
      ),
      change.args[0] === 'recover' && inventoryCard(check, inventoryPages),
      change.args[0] === 'recover' && (proposed.error || !change.propose) && dataLossCard(status),
      !!plan?.copies.length && copiesCard(plan, copyPages),
      !!plan?.shards.length && card('Before and after', null, beforeAndAfter(plan, shardPages)),
      !!plan?.moves.length &&
        card(
          'Migrations',
          null,
          movePages(plan.moves, (shown) =>
            table(
              ['From', 'To', 'Slots', '#Count'],
              shown.map((move) => [move.sourceAddress, move.targetAddress, ranges(move.slots), whole(move.slotCount)]),
            ),
          ),
        ),
      !!plan?.steps.length &&
        card(
          'Steps',
          null,
          stepPages(plan.steps, (shown) =>
            h(
              'ol',
              {},
              shown.map((step) => h('li', {}, capital(step))),
            ),
          ),
        ),
    ];
  };
}
