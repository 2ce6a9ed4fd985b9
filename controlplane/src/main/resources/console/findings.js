// SPDX-License-Identifier: Apache-2.0
// Shows findings: as a list, and the cause of an outage as a banner.
import { advised, sentence } from './advice.js';
import { answers, findingsOf, groupOutage, isLoss, verdict } from './cluster.js';
import { h } from './dom.js';
import { count } from './format.js';
import { review } from './review.js';
import { state } from './state.js';
import { titleOf } from './titles.js';
import { badge, commandLine, muted, notice, planButton } from './widgets.js';

/**
 * A recovery gives up the nodes that are down, so it comes second to starting them. Held slots belong to one that has already begun.
 * @param {Pick<Finding, 'id' | 'change'> | undefined} finding
 */
const isLastResort = (finding) =>
  finding?.change?.args[0] === 'recover' && finding.id !== 'SLOTS_HELD' && !!state.status?.nodes.some((node) => !answers(node));

/** Only the control plane knows whether there are nodes to start. Its note begins with that. @param {string} note */
const firstClause = (note) => note.split('; ', 1).join('');

/** @param {Change} change @param {boolean} lastResort */
const reviewButton = (change, lastResort) =>
  planButton(change.propose ? 'Review the plan' : 'Review the options', change, lastResort ? '' : '.primary');

/** What the cause has said already is left out. @param {Finding[]} related @param {string[]} said */
function relatedList(related, said) {
  const shown = new Set(said);
  /** @param {string} text */
  const isNew = (text) => text !== '' && !shown.has(text) && !!shown.add(text);
  return h(
    'details.related',
    {},
    h('summary', {}, `${count(related.length, 'more finding')} of this outage`),
    related.map(({ id, object, evidence, remedy, note, advice }) =>
      h(
        'div',
        {},
        h('p', {}, h('strong', {}, titleOf(id)), ' ', muted(object)),
        h('p', {}, sentence(evidence, advice)),
        isNew(note) && h('p', {}, muted(sentence(note, advice))),
        isNew(remedy) && commandLine(remedy),
      ),
    ),
  );
}

/** @param {Finding} finding */
export function findingRow({ id, severity, object, evidence, remedy, note, advice, change, link, related = [] }) {
  const label =
    severity === 'SEVERITY_ERROR' ? badge('bad', 'Error') : severity === 'SEVERITY_WARN' ? badge('warn', 'Warning') : badge('info', 'Note');
  const lastResort = isLastResort({ id, change });
  const start = related.find(({ remedyArguments }) => remedyArguments[1] === 'up')?.remedy ?? '';
  return h(
    'li',
    {},
    h('div', {}, label),
    h(
      'div',
      {},
      h('h3', {}, titleOf(id), ' ', muted(object)),
      h('p', {}, sentence(evidence, advice)),
      note && h('p', {}, lastResort ? h('strong', {}, sentence(note, advice)) : muted(sentence(note, advice))),
      start && commandLine(start),
      lastResort && h('p.otherwise', {}, muted('Only if the nodes are gone for good:')),
      remedy && commandLine(remedy),
      related.length > 0 && relatedList(related, [remedy, note, start]),
    ),
    change && reviewButton(change, lastResort),
    link && h('a', { href: link.href }, link.text),
  );
}

/** Nothing unless the verdict is bad. @param {Api.ClusterStatus} status @param {string} page */
export function outageBanner(status, page) {
  const findings = findingsOf(status, undefined);
  const { tone, text } = verdict(status, findings);
  if (tone !== 'bad') return undefined;
  const cause = groupOutage(findings).find((finding) => finding.severity === 'SEVERITY_ERROR') ?? findings.find(isLoss);
  const recovering = status.running.some((workflow) => workflow.kind === 'RECOVER');
  const reviewing = page === 'Plans' && review.current;
  return notice(
    'bad',
    h(
      'div.toolbar',
      {},
      h(
        'div',
        {},
        h('p', {}, h('strong', {}, text)),
        cause && h('p', {}, `${titleOf(cause.id)} (${cause.object}): ${advised(cause.evidence, cause.advice)}`),
        !recovering && cause?.note && isLastResort(cause) && h('p', {}, `${firstClause(sentence(cause.note, cause.advice))}.`),
      ),
      h(
        'div.actions',
        {},
        recovering ? h('a', { href: '#/workflows' }, 'A recovery is running') : h('a', { href: '#/overview' }, 'All findings'),
        !recovering && !reviewing && cause?.change && reviewButton(cause.change, isLastResort(cause)),
      ),
    ),
  );
}
