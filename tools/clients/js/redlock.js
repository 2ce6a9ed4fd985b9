// SPDX-License-Identifier: Apache-2.0
// A lock that only one of many may hold.
//
// Redlock says that with one server or cluster a lock may be held twice when a replica takes over that has not got it yet. A planned
// failover waits for the replica, so there may never be two holders here.
//
// When a primary is killed, a lock may end before the replica has taken over. Its holder is told so, by the signal or by an error at
// the release, and tries again; both are counted. Two holders at once would be a lost write, and are never right here.
import Redlock, { ExecutionError } from 'redlock';
import { check, connect, crashing, done, working } from './server.js';

// Without a limit Redlock would try for ever to release a lock that has ended.
const redlock = new Redlock([connect()], { retryCount: crashing ? 200 : -1, retryDelay: 5, retryJitter: 5 });
redlock.on('error', () => {});
let holders = 0;
let rounds = 0;
let ended = 0;
async function hold(signal) {
  holders++;
  check(holders === 1, 'only one holds the lock');
  await new Promise((resolve) => setImmediate(resolve));
  check(crashing || !signal.aborted, 'the lock is extended in time');
  holders--;
  rounds++;
}

async function worker() {
  while (working('lock:account')) {
    try {
      await redlock.using(['lock:account'], 5000, hold);
    } catch (error) {
      check(crashing && error instanceof ExecutionError, `the lock is given and released: ${error}`);
      ended++;
    }
  }
}
await Promise.all(Array.from({ length: 10 }, worker));
check(rounds > 10, 'the lock changes hands');
done(`ten workers held the lock ${rounds} times, never two at once${ended ? `; ${ended} times it was not to be had or had ended` : ''}`);
