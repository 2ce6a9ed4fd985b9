// SPDX-License-Identifier: Apache-2.0
// The progress of changes, with pause, throttle, cancel, retry and undo.
import { nextSteps, sentence } from '../advice.js';
import { call } from '../api.js';
import { undo } from '../changes.js';
import { confirmChange } from '../confirm.js';
import { h } from '../dom.js';
import { capital, clusterctl, count, date, duration, whole, words } from '../format.js';
import { poll, state } from '../state.js';
import { action, badge, bar, card, empty, facts, field, loaded, muted, notice, pager, planButton, table } from '../widgets.js';

const EFFECTS = {
  Pause: 'It stops after its current step or group of slots. No other change can start while it is paused.',
  Resume: 'It continues where it was paused.',
  Cancel: 'It stops after the slot that is being moved. What was moved stays moved.',
  Retry: 'It runs its remaining steps.',
};

/** @param {Api.Workflow} workflow */
const stateOf = (workflow) => words(workflow.state.replace('WORKFLOW_STATE_', ''));
/** @param {Api.Workflow} workflow */
const isActive = (workflow) => ['Running', 'Cancelling'].includes(stateOf(workflow));

/** @param {Api.Workflow} workflow */
function stateBadge(workflow) {
  if (stateOf(workflow) === 'Succeeded' && workflow.acceptedLosses.length > 0) return badge('warn', 'Succeeded with a loss');
  const name = workflow.paused && isActive(workflow) ? 'Paused' : stateOf(workflow);
  return badge(/** @type {Record<string, Tone>} */ ({ Succeeded: 'good', Failed: 'bad', Running: 'info' })[name] ?? 'warn', name);
}

/** @param {Api.Workflow} workflow */
const roleOf = (workflow) => /** @type {Role} */ (workflow.role);

/** @param {keyof typeof EFFECTS} verb @param {Api.Workflow} workflow */
function steer(verb, workflow) {
  const { id } = workflow;
  return action(`${verb}…`, roleOf(workflow), () =>
    confirmChange({
      title: `${verb} ${id}?`,
      text: EFFECTS[verb],
      verb: `${verb} workflow`,
      line: () => clusterctl('workflow', verb.toLowerCase(), id),
      run: () => call(`WorkflowService/${verb}`, { id }),
    }),
  );
}

/** @param {Api.Workflow} workflow */
function throttle(workflow) {
  const { id, slotsPerSecondMax } = workflow;
  return action('Throttle…', roleOf(workflow), () =>
    confirmChange({
      title: `Throttle ${id}?`,
      text: 'The limit applies at once. 0 removes it.',
      verb: 'Set limit',
      fields: () => field('Slots per second', 'limit', { type: 'number', min: 0, max: 16384, required: true, value: slotsPerSecondMax }),
      line: (value) => clusterctl('workflow', 'limit', id, '--slots-per-second', value('limit')),
      run: (value) => call('WorkflowService/Limit', { id, slotsPerSecondMax: Number(value('limit')) }),
    }),
  );
}

/** @param {Api.Workflow} workflow */
function activeCard(workflow) {
  const { progress } = workflow;
  if (!progress) return undefined;
  const migrates = progress.slotsTotal > 0;
  const [done, total] = migrates ? [progress.slotsDone, progress.slotsTotal] : [progress.stepsDone, progress.stepsTotal];
  const p99 = state.samples.at(-1)?.p99Microseconds;
  return card(
    `${capital(workflow.title)} · ${workflow.id}`,
    h(
      'div.actions',
      {},
      stateBadge(workflow),
      steer(workflow.paused ? 'Resume' : 'Pause', workflow),
      migrates && throttle(workflow),
      steer('Cancel', workflow),
    ),
    workflow.reason && h('p', {}, workflow.reason),
    h('p', {}, muted(`Started by ${workflow.caller || 'an unknown caller'} on ${date(workflow.createdMs)}`)),
    bar(done, total, 'Progress'),
    facts([
      [migrates ? 'Slots' : 'Steps', `${whole(done)} of ${whole(total)}`],
      ['Keys moved', whole(progress.keysDone)],
      ['Time left', progress.eta ? duration(Math.ceil(progress.eta.seconds) * 1e6) : '–'],
      ['Limit', workflow.slotsPerSecondMax ? `${count(workflow.slotsPerSecondMax, 'slot')}/s` : 'None'],
      ['Cluster p99', p99 ? duration(p99) : '–'],
    ]),
    h('p.muted.clipped', {}, capital(progress.currentStep)),
    !workflow.paused && progress.stallReason && notice('warn', capital(progress.stallReason)),
  );
}

/** @param {Api.Progress} progress */
const moved = ({ slotsDone, slotsTotal, keysDone }) =>
  `Moved ${whole(slotsDone)} of ${count(slotsTotal, 'slot')}, with ${count(keysDone, 'key')}`;

/** @param {Api.Workflow} workflow */
const losses = ({ acceptedLosses }) =>
  acceptedLosses.length > 0 && [
    acceptedLosses.map((loss) => h('p', {}, capital(loss))),
    h('a', { href: '#/timeline?losses' }, 'Show the loss on the timeline'),
  ];

/** @param {Api.Workflow} workflow @param {Api.Workflow | undefined} undoing the latest that has moved its slots back */
const endedRow = (workflow, undoing) => [
  [
    h('strong', {}, capital(workflow.title)),
    ' ',
    muted(workflow.id),
    h('p', {}, workflow.reason),
    !!workflow.progress?.slotsTotal && h('p', {}, muted(moved(workflow.progress))),
    undoing && h('p', {}, muted(`${stateOf(undoing) === 'Succeeded' ? 'Undone' : 'Partly undone'} by ${undoing.id}`)),
    stateOf(workflow) === 'Succeeded' && losses(workflow),
    workflow.error && [
      h('p', {}, sentence(workflow.error.text, workflow.error.advice)),
      !workflow.supersededBy && nextSteps(workflow.error),
    ],
    workflow.supersededBy && !undoing && h('p', {}, muted(`It cannot be retried, because ${workflow.supersededBy} was started after it.`)),
  ],
  stateBadge(workflow),
  workflow.caller,
  date(workflow.createdMs),
  duration((Number(workflow.endedMs) - Number(workflow.createdMs)) * 1000),
  h(
    'div.actions',
    {},
    stateOf(workflow) !== 'Succeeded' && workflow.error?.code !== 'STALE_PLAN' && !workflow.supersededBy && steer('Retry', workflow),
    // The plan finds out on the nodes what has moved. The journal of an earlier release may count no slot although some did.
    !!workflow.progress?.slotsTotal && planButton('Undo…', undo(workflow.id)),
  ),
];

/** @type {PageSetup} */
export function workflows({ signal }) {
  const list = poll(signal, 700, () => call('WorkflowService/List'));
  const paged = pager(15);
  return () =>
    loaded(list, 'Loading…', ({ workflows: all }) => {
      const ended = all.filter((workflow) => !isActive(workflow));
      /** @param {Api.Workflow} workflow */
      const row = (workflow) =>
        endedRow(
          workflow,
          all.find((other) => other.undoes === workflow.id && other.progress?.slotsDone),
        );
      return [
        h(
          'div.stack',
          {},
          all.some(isActive)
            ? all.filter(isActive).map(activeCard)
            : notice('plain', 'No workflow is running. ', h('a', { href: '#/plans' }, 'Propose a plan')),
        ),
        card(
          'History',
          null,
          ended.length === 0
            ? empty('No workflow has ended yet.')
            : paged(ended, (shown) => table(['Workflow', 'State', 'Caller', 'Started', '#Took', '#Actions'], shown.map(row))),
        ),
      ];
    });
}
