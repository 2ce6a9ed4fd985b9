// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from './checker.js';
import { QUEUE_LENGTH, type Call, type Operation, type Stored } from './history.js';
import { summarize, type Mode } from './report.js';

/** One call after the other, with the values a, b, c. A reply of `?` is unknown, and `!` is an error. */
function calls(operation: Operation, ...replies: string[]): Call[] {
  return replies.map((reply, index) => {
    const outcome = reply === '?' ? 'unknown' : reply === '!' ? 'error' : 'ok';
    return { operation, key: 'key', value: 'abc'.charAt(index), outcome, reply, began: 2 * index, ended: 2 * index + 1 };
  });
}

const text = (value: number | string | null): Stored => ({ text: value === null ? null : String(value), list: [] });
const log = (values: string, counter = values.length): Stored => ({ text: String(counter), list: [...values] });
const popped = (count: number): Stored => ({ text: null, list: Array.from({ length: QUEUE_LENGTH - count }, (_, index) => String(count + index + 1)) });

const HISTORIES: [name: string, calls: Call[], stored: Stored, kinds: string][] = [
  ['Counter', calls('incr', '1', '2'), text(2), ''],
  ['UnknownIncrementThatRan', calls('incr', '?', '2'), text(2), ''],
  ['UnknownIncrementThatDidNotRun', calls('incr', '?', '1'), text(1), ''],
  ['DoubledIncrement', calls('incr', '1', '3'), text(3), 'doubled'],
  ['LostIncrement', calls('incr', '1', '1'), text(1), 'lost wrong'],
  ['SwappedReplies', calls('incr', '2', '1'), text(2), 'wrong'],
  ['IncrementThatRanDespiteError', calls('incr', '!', '2'), text(2), 'doubled'],
  ['Queue', calls('lpop', '1', '2'), popped(2), ''],
  ['PopThatReachedNobody', calls('lpop', '1', '3'), popped(3), 'doubled'],
  ['PopThatWasUndone', calls('lpop', '1', '2'), popped(1), 'lost wrong'],
  ['PopOfNothing', calls('lpop', 'nil'), popped(1), 'wrong'],
  ['ReorderedQueue', calls('lpop', '1'), { text: null, list: popped(1).list.toReversed() }, 'wrong'],
  ['List', calls('rpush', '1', '?', '2'), log('ac'), ''],
  ['DoubledPush', calls('rpush', '2', '3'), log('aab'), 'doubled'],
  ['DoubledUnknownPush', calls('rpush', '?'), log('aa'), 'doubled'],
  ['LostPush', calls('rpush', '1', '2'), log('a'), 'lost'],
  ['PushWithReplyOfAnother', calls('rpush', '1', '1'), log('ab'), 'wrong'],
  ['PushThatRanDespiteError', calls('rpush', '!'), log('a'), 'wrong'],
  ['ForeignElement', calls('rpush', '1'), log('az'), 'wrong'],
  ['Transactions', calls('multi', '1 1', '2 2'), log('ab'), ''],
  ['DoubledTransaction', calls('multi', '2 2'), log('aa'), 'doubled'],
  ['TransactionWithWrongReply', calls('multi', '1 2'), log('a'), 'wrong'],
  ['HalfOfScript', calls('script', '1', '?'), log('ab', 1), 'wrong'],
  ['Claims', calls('setnx', 'OK', 'nil'), text('a'), ''],
  ['ClaimRefusedToItsHolder', calls('setnx', 'nil', 'nil'), text('a'), 'doubled'],
  ['TwoHolders', calls('setnx', 'OK', 'OK'), text('b'), 'lost'],
  ['RefusalWithoutHolder', calls('setnx', 'nil'), text(null), 'wrong'],
];

for (const [name, history, stored, kinds] of HISTORIES) {
  test(`given${name}_whenChecked_then${kinds === '' ? 'Accepted' : 'Rejected'}`, () => {
    assert.equal([...new Set(check(history, stored).map((violation) => violation.kind))].join(' '), kinds);
  });
}

function passes(mode: Mode, history: Call[], stored: Stored): boolean {
  return summarize('library', mode, history, check(history, stored)).passed;
}

test('givenPackage_whenSummarized_thenOnlyFlawlessHistoryPasses', () => {
  assert.equal(passes('once', calls('incr', '1'), text(1)), true);
  assert.equal(passes('once', calls('incr', '2'), text(2)), false);
  assert.equal(passes('once', calls('incr', '?'), text(1)), false);
  assert.equal(passes('once', [], text(null)), false);
});

test('givenPlainClient_whenSummarized_thenItMustDoubleButNotLose', () => {
  assert.equal(passes('plain', calls('incr', '2'), text(2)), true);
  assert.equal(passes('plain', calls('incr', '1'), text(1)), false);
  assert.equal(passes('plain', calls('rpush', '2', '3'), log('aa')), false);
});
