// SPDX-License-Identifier: Apache-2.0
// Hot keys, slow commands and big keys of the whole cluster.
import { call, stream } from '../api.js';
import { confirmChange } from '../confirm.js';
import { bytes, count, date, duration, orUnknown, percent, printable, whole } from '../format.js';
import { h } from '../dom.js';
import { load, may, poll, redraw } from '../state.js';
import {
  action,
  bar,
  card,
  choice,
  code,
  commandLine,
  empty,
  failure,
  filterField,
  loaded,
  muted,
  notice,
  pager,
  slotLink,
  table,
} from '../widgets.js';

/** What monitoring and replication send. OwnCommands.java has the same list. */
const OWN_COMMANDS = /^(info|cluster|latency|slowlog|hotkeys|config|acl|storedconfig|replconf|psync|hello|auth|client)$/i;

function hotKeys() {
  /** @type {Loaded<Api.Replies['LoadService/Get']>} */
  let result = {};
  // Tracking keys costs the nodes CPU time, so it is not repeated unasked.
  const measure = () => load((result = {}), () => call('LoadService/Get', { keysMax: 5, slotsMax: 1000, windowMs: 1000 }));
  void measure();
  return () =>
    card(
      'Hot keys',
      h(
        'div.actions',
        {},
        commandLine('clusterctl top --once'),
        action('Measure again', 'viewer', () => [measure(), redraw()]),
      ),
      loaded(result, 'Measuring for one second…', ({ keys, shards, slots }) => [
        shards
          .filter((shard) => shard.problem)
          .slice(0, 3)
          .map((shard) => notice('warn', shard.problem)),
        keys.length === 0
          ? empty('No key was used during the measurement.')
          : table(
              ['Key', 'Slot', 'Primary', '#Commands in its slot', '#CPU', '#Network'],
              keys.map((key) => [
                code(printable(key.key)),
                slotLink(key.slot),
                key.primaryAddress,
                orUnknown(slots.find(({ slot }) => slot === key.slot)?.usage, (usage) => `${whole(usage.commands)}/s`),
                key.cpu === undefined ? '–' : percent(key.cpu),
                key.bytes === undefined ? '–' : `${bytes(key.bytes)}/s`,
              ]),
            ),
      ]),
    );
}

/** @param {Api.SlowCommand} slow */
const commandText = (slow) => [slow.command, ...slow.arguments.map(printable)].join(' ');

/** @param {AbortSignal} signal */
function slowCommands(signal) {
  const result = poll(signal, 15_000, () => call('ConsoleService/ListSlowCommands'));
  const paged = pager(8);
  let filter = '';
  let which = 'data';
  /** @type {'durationMicroseconds' | 'timeMs'} */
  let order = 'durationMicroseconds';
  /** @param {Api.SlowCommand[]} commands */
  const matching = (commands) =>
    commands
      .filter((slow) => which === 'all' || !OWN_COMMANDS.test(slow.command))
      .filter((slow) => [commandText(slow), slow.address, slow.clientName, slow.clientAddress].join(' ').toLowerCase().includes(filter))
      .sort((a, b) => Number(b[order]) - Number(a[order]));
  return () =>
    card(
      'Slow commands',
      h(
        'div.actions',
        {},
        !may('admin') && muted('Only an admin sees arguments'),
        filterField('Command, node or client', (text) => (filter = text)),
        choice(
          'Commands',
          [
            ['data', 'Without monitoring'],
            ['all', 'All'],
          ],
          which,
          (value) => (which = value),
        ),
        choice(
          'Order',
          [
            ['durationMicroseconds', 'Slowest'],
            ['timeMs', 'Newest'],
          ],
          order,
          (value) => (order = value),
        ),
      ),
      loaded(result, 'Reading the slow logs…', ({ commands, problems }) => [
        problems.map((problem) => notice('warn', problem)),
        matching(commands).length === 0
          ? empty(commands.length === 0 ? 'The slow logs are empty.' : 'No command matches.')
          : paged(matching(commands), (shown) =>
              table(
                ['Command', 'Node', 'Client', 'When', '#Duration'],
                shown.map((slow) => [
                  code(commandText(slow)),
                  slow.address,
                  slow.clientName || slow.clientAddress,
                  date(slow.timeMs),
                  duration(slow.durationMicroseconds),
                ]),
              ),
            ),
      ]),
    );
}

/** @param {Api.KeySum | undefined} sum */
const sumCells = (sum) => [whole(sum?.keys ?? 0), bytes(sum?.memoryBytes ?? 0)].map((text) => (sum?.estimated ? `about ${text}` : text));

/** @param {Api.BigKeys} result */
const keySums = ({ prefixes, otherKeys, databases }) => [
  table(
    ['Prefix', '#Keys', '#Memory'],
    [
      ...prefixes.map(({ prefix, precedesDigit, depth, sum }) => [
        ['\u2003'.repeat(depth), code(printable(prefix) + (precedesDigit ? '[0-9]*' : '*'))],
        ...sumCells(sum),
      ]),
      ['Other keys', ...sumCells(otherKeys)],
    ],
  ),
  table(
    ['Database', '#Keys', '#Memory'],
    databases.map(({ database, sum }) => [String(database), ...sumCells(sum)]),
  ),
  muted('An indented prefix is a part of the one above it. The sizes of large collections are estimated from a sample.'),
];

/** @param {AbortSignal} signal */
function bigKeys(signal) {
  /** @type {Loaded<void>} */
  const outcome = {};
  /** @type {Api.BigKeys | undefined} */
  let latest;
  let scanning = false;
  const scan = async () => {
    [scanning, latest] = [true, undefined];
    await load(outcome, () => stream('LoadService/FindBigKeys', {}, signal, (message) => [(latest = message), redraw()]));
    scanning = false;
  };
  const ask = () =>
    confirmChange({
      title: 'Scan for big keys?',
      verb: 'Scan',
      line: () => 'clusterctl big-keys',
      run: async () => void scan(),
      text: 'The scan reads the size of every key on every primary, which adds load. It stops when you leave this page.',
    });
  return () =>
    card(
      'Big keys',
      !scanning && action('Scan…', 'operator', ask),
      failure(outcome.error),
      scanning && bar(Number(latest?.keysScanned ?? 0), Number(latest?.keysTotal ?? 1), 'Keys scanned'),
      latest
        ? muted(`${whole(latest.keysScanned)} of ${count(latest.keysTotal, 'key')} scanned`)
        : !scanning && empty('A scan sums the keys by prefix and by database, and lists the 20 largest.'),
      latest && latest.databases.length > 0 && keySums(latest),
      latest &&
        latest.keys.length > 0 &&
        table(
          ['Key', 'Type', 'Slot', 'Primary', '#Memory'],
          latest.keys.map((key) => [code(printable(key.key)), key.type, slotLink(key.slot), key.primaryAddress, bytes(key.memoryBytes)]),
        ),
    );
}

/** @type {PageSetup} */
export function traffic({ signal }) {
  const views = [hotKeys(), slowCommands(signal), bigKeys(signal)];
  return () => views.map((view) => view());
}
