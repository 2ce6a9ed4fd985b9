// SPDX-License-Identifier: Apache-2.0
// Users, hot keys, slow commands and big keys of the whole cluster.
import { call, stream } from '../api.js';
import { confirmChange } from '../confirm.js';
import { bytes, capital, count, date, duration, orUnknown, percent, printable, rate, whole } from '../format.js';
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
const OWN_COMMANDS = /^(info|cluster|latency|slowlog|hotkeys|config|acl|storedconfig|replconf|psync|hello|auth|client|ping|function)$/i;

const REQUEST = { usersMax: 10, keysMax: 5, slotsMax: 1000, windowMs: 1000 };

/** One second misses a user who sends a slow script now and then. So the users are measured again, without slowing the nodes. */
const USERS_REQUEST = { usersMax: 10, windowMs: 10_000 };
const MEASURING = 'Measuring for one second…';

/** @param {Api.ClusterLoad} measurement */
function users({ users, windowMs }) {
  const { busiest = [], omitted = 0, unavailable = [] } = users ?? {};
  return [
    unavailable.map((sentence) => notice('info', capital(sentence))),
    busiest.length === 0
      ? unavailable.length === 0 && empty('No user was active during the measurement.')
      : table(
          ['User', '#CPU', '#Commands', '#In', '#Out', '#Denied'],
          busiest.map((user) => [
            code(printable(user.name)),
            percent(user.cpu),
            `${rate(user.commands)}/s`,
            `${bytes(user.bytesIn)}/s`,
            `${bytes(user.bytesOut)}/s`,
            `${rate(user.denials)}/s`,
          ]),
        ),
    omitted > 0 && muted(`and ${count(omitted, 'more user')}`),
    muted(windowMs === REQUEST.windowMs ? 'This is one second. Measuring for ten more seconds…' : 'These are the averages of ten seconds.'),
  ];
}

/** Says which key makes a slot hot. @param {Api.HotKey[]} keys @param {number} slot */
function keyOfSlot(keys, slot) {
  const [key] = keys.filter((key) => key.slot === slot).sort((a, b) => (b.cpu ?? 0) - (a.cpu ?? 0));
  return key
    ? notice(
        'info',
        `The hottest key of slot ${slot} is `,
        code(printable(key.key)),
        '. A rebalance cannot split a slot. Cache the key in the clients, read it from replicas, or split it into several keys.',
      )
    : notice('info', `No key of slot ${slot} was among the hottest during this measurement.`);
}

/** @param {Api.ClusterLoad} measurement @param {string | null} hotSlot */
function hotKeys({ keys, shards, slots }, hotSlot) {
  const problems = [...new Set(shards.map((shard) => shard.problem).filter(Boolean))];
  const warnings = problems.slice(0, 3).map((problem) => notice('warn', problem));
  if (keys.length === 0 && problems.length > 0)
    return [warnings, empty('The hot keys are unknown, because the measurement is incomplete.')];
  return [
    warnings,
    hotSlot !== null && /^\d{1,5}$/.test(hotSlot) && keyOfSlot(keys, Number(hotSlot)),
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
  ];
}

/**
 * The users and the hot keys, which a measurement finds.
 * @param {string | null} hotSlot the slot whose key the reader looks for @param {AbortSignal} signal
 */
function measuredLoad(hotSlot, signal) {
  // A browser has only six connections to the control plane, so a measurement that nobody waits for must end.
  let running = new AbortController();
  /** @type {Loaded<Api.ClusterLoad>} */
  let result = {};
  /** @type {Loaded<Api.ClusterLoad>} */
  let longer = {};
  // Tracking keys costs the nodes CPU time, so it is not repeated unasked.
  const measure = async () => {
    running.abort();
    const { signal: replaced } = (running = new AbortController());
    const later = (longer = {});
    await load((result = {}), () => call('LoadService/Get', REQUEST));
    if (!result.error) await load(later, () => call('LoadService/Get', USERS_REQUEST, signal, replaced));
  };
  void measure();
  /** @param {string} title @param {Loaded<Api.ClusterLoad>} shown @param {(measurement: Api.ClusterLoad) => Child} view */
  const measured = (title, shown, view) =>
    card(
      title,
      h(
        'div.actions',
        {},
        commandLine('clusterctl top --once'),
        action('Measure again', 'viewer', () => [measure(), redraw()]),
      ),
      loaded(shown, MEASURING, view),
    );
  return () => {
    const cards = [
      measured('Users', longer.value || longer.error ? longer : result, users),
      measured('Hot keys', result, (measurement) => hotKeys(measurement, hotSlot)),
    ];
    return hotSlot === null ? cards : cards.reverse();
  };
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
      .filter((slow) =>
        [commandText(slow), slow.address, printable(slow.user), slow.clientName, slow.clientAddress]
          .join(' ')
          .toLowerCase()
          .includes(filter),
      )
      .sort((a, b) => Number(b[order]) - Number(a[order]));
  return () =>
    card(
      'Slow commands',
      h(
        'div.actions',
        {},
        !may('admin') && muted('Only an admin sees arguments'),
        filterField('Command, node, user or client', (text) => (filter = text)),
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
                ['Command', 'Node', 'User', 'Client', 'When', '#Duration'],
                shown.map((slow) => [
                  code(commandText(slow)),
                  slow.address,
                  printable(slow.user) || 'unknown',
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

/** A scan is expensive, so its result stays when the user leaves the page. @type {{result?: Api.BigKeys, ms: number, complete: boolean}} */
const lastScan = { ms: 0, complete: false };

/** @param {AbortSignal} signal */
function bigKeys(signal) {
  /** @type {Loaded<void>} */
  const outcome = {};
  let scanning = false;
  /** @param {Api.BigKeys} result */
  const keep = (result) => {
    Object.assign(lastScan, { result, ms: Date.now() });
    redraw();
  };
  const scan = async () => {
    scanning = true;
    Object.assign(lastScan, { result: undefined, complete: false });
    await load(outcome, () => stream('LoadService/FindBigKeys', {}, signal, keep));
    lastScan.complete = !outcome.error;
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
  return () => {
    const { result: latest, ms, complete } = lastScan;
    return card(
      'Big keys',
      !scanning && action('Scan…', 'operator', ask),
      failure(outcome.error),
      scanning && bar(Number(latest?.keysScanned ?? 0), Number(latest?.keysTotal ?? 1), 'Keys scanned'),
      latest
        ? muted(
            `${whole(latest.keysScanned)} of ${count(latest.keysTotal, 'key')} scanned${scanning ? '' : `, ${complete ? '' : 'stopped on '}${date(ms)}`}`,
          )
        : !scanning && empty('A scan sums the keys by prefix and by database, and lists the 20 largest.'),
      latest && latest.databases.length > 0 && keySums(latest),
      latest &&
        latest.keys.length > 0 &&
        table(
          ['Key', 'Type', 'Slot', 'Primary', '#Memory'],
          latest.keys.map((key) => [code(printable(key.key)), key.type, slotLink(key.slot), key.primaryAddress, bytes(key.memoryBytes)]),
        ),
    );
  };
}

/** @type {PageSetup} */
export function traffic({ signal, query }) {
  const views = [measuredLoad(query.get('slot'), signal), slowCommands(signal), bigKeys(signal)];
  return () => views.map((view) => view());
}
