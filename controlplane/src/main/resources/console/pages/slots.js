// SPDX-License-Identifier: Apache-2.0
// The map of all slots by owner, load or memory.
import { call } from '../api.js';
import { isolate, moveSlot } from '../changes.js';
import { address, isDown, isLoading, isOnline, isPrimary, SLOT_COUNT } from '../cluster.js';
import { h } from '../dom.js';
import { bytes, clusterctl, count, toBase64, whole } from '../format.js';
import { openPlan } from '../review.js';
import { HEAT_STEPS, OWNER_COLOURS, slotMap, stripeOf } from '../slot-map.js';
import { load, poll, redraw, state } from '../state.js';
import {
  action,
  badge,
  card,
  choice,
  commandLine,
  empty,
  facts,
  failure,
  field,
  form,
  muted,
  nodeLink,
  notice,
  pager,
  planButton,
  table,
} from '../widgets.js';

/** @param {string} colour */
const swatch = (colour) => h(`span.swatch.${colour}`);

/** The index of each slot's primary, or -1. @param {Api.Node[]} primaries */
function ownersOf(primaries) {
  const owners = new Int32Array(SLOT_COUNT).fill(-1);
  primaries.forEach((node, index) => node.slots.forEach(({ first, last }) => owners.fill(index, first, last + 1)));
  return owners;
}

/** Open slots, and those that a workflow has yet to move. @param {Api.Node[]} primaries @param {Int32Array} owners @param {Api.Move[]} moves */
function movingSlots(primaries, owners, moves) {
  const moving = new Set(primaries.flatMap((node) => node.openSlots.map((open) => open.slot)));
  for (const move of moves) {
    for (const { first, last } of move.slots) {
      for (let slot = first; slot <= last; slot++) if (primaries[owners[slot] ?? -1]?.id === move.sourceId) moving.add(slot);
    }
  }
  return moving;
}

/** @param {Api.RecentLoad | undefined} recent @param {'commandsPerSecond' | 'memoryBytes'} metric */
const bySlot = (recent, metric) => new Map(recent?.slots.map((slot, index) => [slot, Number(recent[metric][index])]));

/** @type {PageSetup} */
export function slots({ signal, query }) {
  const recent = poll(signal, 5000, () => call('ConsoleService/GetRecentLoad', { slotsMax: SLOT_COUNT }));
  const running = poll(signal, 500, () => Promise.all((state.status?.running ?? []).map(({ id }) => call('WorkflowService/Get', { id }))));
  const paged = pager(6);
  /** @type {Loaded<unknown>} */
  const search = {};
  let searched = '';
  let mode = 'owner';
  let chosen = /^\d+$/.test(query.get('slot') ?? '') ? Math.min(SLOT_COUNT - 1, Number(query.get('slot'))) : undefined;
  /** @type {number | undefined} */
  let suggested;
  /** @param {number} slot */
  const select = (slot) => {
    chosen = slot;
    redraw();
  };
  /** @param {string} key */
  const find = (key) =>
    load(search, async () => select((await call('NodeService/GetKeyLocation', { key: toBase64((searched = key)) })).slot));

  return (status) => {
    // In order of their addresses, so that a shard keeps its colour while slots move.
    const primaries = status.nodes.filter(isPrimary).sort((a, b) => (address(a) < address(b) ? -1 : 1));
    const owners = ownersOf(primaries);
    const moving = movingSlots(primaries, owners, running.value?.flatMap((workflow) => workflow.moves) ?? []);
    const commands = bySlot(recent.value, 'commandsPerSecond');
    const memory = bySlot(recent.value, 'memoryBytes');
    const [values, format] = mode === 'memory' ? [memory, bytes] : [commands, (/** @type {number} */ value) => `${whole(value)}/s`];
    const ranked = [...values].filter(([, value]) => value > 0).sort((a, b) => b[1] - a[1]);
    const peak = ranked[0]?.[1] ?? 0;
    // The page opens with the hottest slot, and stays there, because the form acts on it.
    suggested ??= ranked[0]?.[0];
    const selected = chosen ?? suggested ?? 0;
    const owner = primaries[owners[selected] ?? -1];
    const working = primaries.map(isOnline);
    /** @param {number} index */
    const ownerColour = (index) => (working[index] ? `owner${index % OWNER_COLOURS}` : 'unserved');
    /** @param {number} slot */
    const colourOf = (slot) => {
      if (!working[owners[slot] ?? -1]) return stripeOf(slot);
      return mode === 'owner'
        ? ownerColour(owners[slot] ?? -1)
        : `heat${Math.ceil(HEAT_STEPS * Math.sqrt((values.get(slot) ?? 0) / (peak || 1)))}`;
    };
    const isMeasured = (/** @type {Api.Node} */ node) =>
      !recent.error && isOnline(node) && recent.value?.shards.some((shard) => shard.primaryAddress === address(node) && !shard.problem);
    const measured = owner && isMeasured(owner);
    const isComplete = primaries.every((node) => node.slotCount === 0 || isMeasured(node));
    const targets = primaries.filter((node) => node !== owner && isOnline(node));
    const problem = recent.value?.shards.find((shard) => shard.problem)?.problem;
    const legend = h(
      'p.legend',
      {},
      mode !== 'owner' && [
        '0',
        h(
          'span',
          {},
          Array.from({ length: HEAT_STEPS + 1 }, (_, step) => swatch(`heat${step}`)),
        ),
        peak > 0 || isComplete ? format(peak) : 'unknown',
      ],
      swatch('unserved'),
      'No working owner',
      swatch('moving'),
      `${count(moving.size, 'slot')} to be migrated`,
      muted('128 slots in each row'),
    );

    return h(
      'div.map-layout',
      {},
      card(
        'All 16,384 slots',
        choice(
          'Colour by',
          [
            ['owner', 'Owner'],
            ['load', 'Load'],
            ['memory', 'Memory'],
          ],
          mode,
          (value) => (mode = value),
        ),
        slotMap({ colourOf, owners, moving, selected, select }),
        legend,
        failure(recent.error ?? running.error),
        problem && notice('warn', problem),
      ),
      h(
        'div.stack',
        {},
        card(
          `Slot ${selected}`,
          moving.has(selected) && badge('info', 'Migrating'),
          h(
            'div',
            { 'aria-live': chosen === undefined ? 'off' : 'polite' },
            facts([
              ['Owner', owner ? nodeLink(owner) : 'None'],
              ['Load', measured ? `${whole(commands.get(selected) ?? 0)}/s` : 'unknown'],
              ['Memory', measured ? bytes(memory.get(selected) ?? 0) : 'unknown'],
            ]),
          ),
          form(
            (value) => openPlan(moveSlot(selected, value('target'))),
            h(
              'label',
              {},
              'Move to',
              h(
                'select',
                { name: 'target', required: true, onfocus: () => select(selected), onchange: () => select(selected) },
                h('option', { id: 'no-target', value: '' }, 'Choose…'),
                targets.map((node) => h('option', { id: `target-${node.id}` }, address(node))),
              ),
            ),
            action('Move…', 'operator', undefined),
            planButton('Isolate…', isolate(selected)),
          ),
          form(
            (value) => find(value('key')),
            field('Find the slot of a key', 'key', { required: true }),
            action('Find', 'viewer', undefined),
          ),
          searched && commandLine(clusterctl('locate', '--', searched)),
          failure(search.error),
        ),
        card(
          mode === 'memory' ? 'Largest slots' : 'Hottest slots',
          null,
          ranked.length === 0
            ? empty(isComplete ? 'None.' : recent.value || recent.error ? 'Unknown.' : 'Measuring…')
            : table(
                ['Slot', mode === 'memory' ? '#Memory' : '#Commands'],
                ranked.slice(0, 3).map(([slot, value]) => [h('button.link', { onclick: () => select(slot) }, slot), format(value)]),
              ),
        ),
        card(
          'Owners',
          null,
          paged(primaries, (shown) =>
            table(
              ['Primary', '#Slots'],
              shown.map((node, index) => [
                [
                  swatch(ownerColour(index)),
                  ' ',
                  nodeLink(node),
                  ' ',
                  isDown(node, status) && badge('bad', 'Down'),
                  isLoading(node, status) && badge('warn', 'Loading'),
                ],
                whole(node.slotCount),
              ]),
            ),
          ),
        ),
      ),
    );
  };
}
