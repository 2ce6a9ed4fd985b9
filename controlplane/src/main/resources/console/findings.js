// SPDX-License-Identifier: Apache-2.0
// Shows findings: as a list, and the cause of an outage as a banner.
import { findingsOf, groupOutage, verdict } from './cluster.js';
import { h } from './dom.js';
import { capital, count, words } from './format.js';
import { review } from './review.js';
import { badge, commandLine, muted, notice, planButton } from './widgets.js';

/** @param {Change} change */
const reviewButton = (change) => planButton(change.propose ? 'Review the plan' : 'Review the options', change, '.primary');

/** What the cause has said already is left out. @param {Finding[]} related @param {string[]} said */
function relatedList(related, said) {
  const shown = new Set(said);
  /** @param {string} text */
  const isNew = (text) => text !== '' && !shown.has(text) && !!shown.add(text);
  return h(
    'details.related',
    {},
    h('summary', {}, `${count(related.length, 'more finding')} of this outage`),
    related.map(({ id, object, evidence, remedy, note }) =>
      h(
        'div',
        {},
        h('p', {}, h('strong', {}, words(id)), ' ', muted(object)),
        h('p', {}, capital(evidence)),
        isNew(note) && h('p', {}, muted(capital(note))),
        isNew(remedy) && commandLine(remedy),
      ),
    ),
  );
}

/** @param {Finding} finding */
export function findingRow({ id, severity, object, evidence, remedy, note, change, related = [] }) {
  const label =
    severity === 'SEVERITY_ERROR' ? badge('bad', 'Error') : severity === 'SEVERITY_WARN' ? badge('warn', 'Warning') : badge('info', 'Note');
  return h(
    'li',
    {},
    h('div', {}, label),
    h(
      'div',
      {},
      h('h3', {}, words(id), ' ', muted(object)),
      h('p', {}, capital(evidence)),
      note && h('p', {}, muted(capital(note))),
      remedy && commandLine(remedy),
      related.length > 0 && relatedList(related, [remedy, note]),
    ),
    change && reviewButton(change),
  );
}

/** Nothing unless the verdict is bad. @param {Api.ClusterStatus} status @param {string} page */
export function outageBanner(status, page) {
  const findings = findingsOf(status, undefined);
  const { tone, text } = verdict(status, findings);
  if (tone !== 'bad') return undefined;
  const cause = groupOutage(findings).find((finding) => finding.severity === 'SEVERITY_ERROR');
  const recovering = status.running.some((workflow) => workflow.kind === 'RECOVER');
  const reviewing = page === 'Plans' && review.current;
  return notice(
    'bad',
    h(
      'div.toolbar',
      {},
      h('div', {}, h('p', {}, h('strong', {}, text)), cause && h('p', {}, `${words(cause.id)} (${cause.object}): ${cause.evidence}`)),
      h(
        'div.actions',
        {},
        recovering ? h('a', { href: '#/workflows' }, 'A recovery is running') : h('a', { href: '#/overview' }, 'All findings'),
        !recovering && !reviewing && cause?.change && reviewButton(cause.change),
      ),
    ),
  );
}
