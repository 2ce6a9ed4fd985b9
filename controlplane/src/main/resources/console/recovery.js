// SPDX-License-Identifier: Apache-2.0
// The parts of a recovery plan: all copies, what each node has, and the choice to give up keys.
import { addressed } from './advice.js';
import { recoverWithLoss } from './changes.js';
import { answers, owningShards } from './cluster.js';
import { h } from './dom.js';
import { count, duration, orUnknown, ranges, whole, words } from './format.js';
import { openPlan } from './review.js';
import { action, badge, card, field, form, loaded, muted, table } from './widgets.js';

/** @param {Api.ShardCopy} copy */
function copyRow({ slots, node, answers: answered, keys, epoch, offset, inSync, chosen }) {
  if (!answered) return [slots, node, 'unknown', 'unknown', 'unknown', badge('bad', 'Down')];
  const history = { '-1': 'unknown', '-2': 'no data' }[epoch] ?? epoch;
  const leads = Number(keys) > 0 ? badge('good', 'Leads the shard') : badge('warn', 'Leads without keys');
  const outcome = [inSync && badge('plain', 'In sync'), ' ', chosen ? leads : badge('plain', 'Follows')];
  return [slots, node, whole(keys), history, whole(offset), outcome];
}

/** @param {Api.Plan} plan @param {ReturnType<typeof import('./widgets.js').pager>} paged */
export const copiesCard = (plan, paged) =>
  card(
    'Nodes of the stopped shards',
    null,
    paged(plan.copies, (shown) => table(['Slots', 'Node', '#Keys', '#Epoch', '#Offset', '#State'], shown.map(copyRow))),
  );

/** @param {string} ms */
const age = (ms) => duration(Math.ceil(Number(ms) / 1000) * 1e6);

/** The inventory also has what each primary stored when it last served. That is no copy, but helps to judge them. @param {Api.DataCopy} row */
const isCopy = (row) => row.kind !== 'last-size';

/** @param {Api.DataCopy} size */
function lastSize({ slots, place, keys, ageMs }) {
  const had = keys === undefined ? 'an unknown number of keys' : count(keys, 'key');
  return h('p', {}, `Slots ${slots} had ${had} when ${place} last served${ageMs === undefined ? '' : `, ${age(ageMs)} ago`}.`);
}

/** @param {Api.DataCopy} copy */
const inventoryRow = ({ slots, kind, state, place, name, keys, ageMs, newest }) => [
  slots,
  words(kind.replace('-', ' ')),
  `${place} ${name}`,
  orUnknown(keys, whole),
  orUnknown(ageMs, age),
  [
    state !== 'readable' && badge(['down', 'unreachable'].includes(state) ? 'bad' : 'warn', words(state)),
    ' ',
    newest && badge('good', 'Newest'),
  ],
];

/** @param {Loaded<Api.RunCheckResponse>} check @param {ReturnType<typeof import('./widgets.js').pager>} paged */
export const inventoryCard = (check, paged) =>
  card(
    'All known copies',
    muted(`Backups and archives are loaded with ${addressed('clusterctl recover --from PLACE')}`),
    loaded(check, 'Asking the nodes…', ({ inventory }) => [
      paged(inventory.filter(isCopy), (shown) => table(['Slots', 'Copy', 'Where', '#Keys', '#Age', '#State'], shown.map(inventoryRow))),
      inventory.filter((row) => !isCopy(row)).map(lastSize),
    ]),
  );

/** Nothing unless a shard has no node that answers. @param {Api.ClusterStatus} status */
export function dataLossCard(status) {
  const lost = owningShards(status).filter((shard) => !shard.nodes.some(answers));
  return (
    lost.length > 0 &&
    card(
      'Recover without these keys',
      null,
      h(
        'p',
        {},
        `No node that answers has the slots ${ranges(lost.flatMap((shard) => shard.primary.slots))}. If the files of one of their nodes are left, start it with them.`,
      ),
      h(
        'p',
        {},
        'Otherwise these slots can start empty, and the other shards keep their data. In lossless mode, each such shard needs an empty node. One that runs at the address of a lost node is found without being named.',
      ),
      form(
        (value) =>
          openPlan(
            recoverWithLoss(
              value('spares')
                .split(/[\s,]+/)
                .filter(Boolean),
            ),
          ),
        field('Empty nodes (optional)', 'spares', { placeholder: '10.0.0.9:6379' }),
        action('Plan without these keys…', 'admin', undefined),
      ),
    )
  );
}
