// SPDX-License-Identifier: Apache-2.0
// Compares the calls on a key with what the key contains at the end.
import { QUEUE_LENGTH, type Call, type Stored } from './history.js';

export interface Violation {
  kind: 'doubled' | 'lost' | 'wrong';
  count: number;
  detail: string;
}

/** `calls` are all calls on one key. */
export function check(calls: Call[], stored: Stored): Violation[] {
  const [first] = calls;
  if (first === undefined) return [];
  const violations = {
    incr: () => checkCounter(calls, Number(stored.text)),
    lpop: () => checkQueue(calls, stored.list),
    rpush: () => checkList(calls, stored.list),
    multi: () => checkPair(calls, stored),
    script: () => checkPair(calls, stored),
    setnx: () => checkClaim(calls, stored.text),
  }[first.operation]();
  return [...violations].map((violation) => ({ ...violation, detail: `${first.key}: ${violation.detail}` }));
}

const acknowledged = (calls: Call[]): Call[] => calls.filter((call) => call.outcome === 'ok');
const wrong = (detail: string): Violation => ({ kind: 'wrong', count: 1, detail });

/** Each run has taken the next number, and `runs` is the last one. */
function* checkCounter(calls: Call[], runs: number): Generator<Violation> {
  const answered = acknowledged(calls);
  const most = calls.filter((call) => call.outcome !== 'error').length;
  if (runs > most) yield { kind: 'doubled', count: runs - most, detail: `${runs} runs for ${most} calls` };
  if (runs < answered.length) yield { kind: 'lost', count: answered.length - runs, detail: `${runs} runs for ${answered.length} replies` };
  const seen = new Set<string>();
  for (const { reply, value } of answered) {
    if (!/^[1-9]\d*$/.test(reply) || Number(reply) > runs) yield wrong(`${value} got ${reply}, which none of ${runs} runs produced`);
    else if (seen.has(reply)) yield wrong(`${value} got ${reply}, as did another call`);
    seen.add(reply);
  }
  yield* checkOrder(answered);
}

/** A call that begins after another has ended must get a higher number. */
function* checkOrder(answered: Call[]): Generator<Violation> {
  let latest: Call | undefined;
  for (const call of answered.toSorted((a, b) => parseInt(a.reply) - parseInt(b.reply))) {
    if (latest !== undefined && call.ended < latest.began) yield wrong(`${call.value} got ${call.reply} before ${latest.value} got ${latest.reply}`);
    if (latest === undefined || call.began > latest.began) latest = call;
  }
}

function* checkQueue(calls: Call[], rest: string[]): Generator<Violation> {
  const popped = QUEUE_LENGTH - rest.length;
  if (rest.some((element, index) => element !== String(popped + index + 1))) yield wrong('the list is not the end of the original one');
  yield* checkCounter(calls, popped);
}

/** Each run has appended its call's value, and replied with the new length. */
function* checkList(calls: Call[], list: string[]): Generator<Violation> {
  const positions = Map.groupBy(list.keys(), (index) => list[index]);
  for (const { value, outcome, reply, operation } of calls) {
    const lengths = (positions.get(value) ?? []).map((index) => index + 1);
    positions.delete(value);
    const replies = lengths.map((length) => (operation === 'multi' ? `${length} ${length}` : `${length}`));
    if (lengths.length > 1) yield { kind: 'doubled', count: lengths.length - 1, detail: `${value} is at ${lengths.join(' and ')}` };
    if (outcome === 'error' && lengths.length > 0) yield wrong(`${value} has run, but got the error ${reply}`);
    if (outcome !== 'ok') continue;
    if (lengths.length === 0) yield { kind: 'lost', count: 1, detail: `${value} got ${reply}, but is missing` };
    else if (!replies.includes(reply)) yield wrong(`${value} got ${reply} instead of ${replies.join(' or ')}`);
  }
  for (const value of positions.keys()) yield wrong(`no call has written ${value}`);
  yield* checkOrder(acknowledged(calls));
}

function* checkPair(calls: Call[], { text, list }: Stored): Generator<Violation> {
  if (Number(text) !== list.length) yield wrong(`the counter is ${text}, but its log has ${list.length} entries`);
  yield* checkList(calls, list);
}

/** The first run has stored its value, and all others were refused. */
function* checkClaim(calls: Call[], holder: string | null): Generator<Violation> {
  if (holder !== null && !calls.some((call) => call.value === holder && call.outcome !== 'error')) yield wrong(`no call has written ${holder}`);
  for (const { value, reply } of acknowledged(calls)) {
    if (reply === 'OK' && value !== holder) yield { kind: 'lost', count: 1, detail: `${value} got OK, but the key contains ${holder}` };
    else if (reply === 'nil' && value === holder) yield { kind: 'doubled', count: 1, detail: `${value} was refused its own key` };
    else if (reply !== 'OK' && (reply !== 'nil' || holder === null)) yield wrong(`${value} got ${reply}, and the key contains ${holder}`);
  }
}
