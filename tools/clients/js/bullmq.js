// SPDX-License-Identifier: Apache-2.0
// A job queue with retries, delays and priorities.
//
// BullMQ promises that a job runs at least once, and that one with an id of its own is added once. So during a failover, and when a primary
// is killed, none may be lost, none may be there twice and none may end in failure; that a job runs again is allowed, and counted.
import { Queue, QueueEvents, Worker } from 'bullmq';
import { check, connect, done, working } from './server.js';

// The braces keep all keys of the queue in one slot, which BullMQ asks for on a cluster.
const options = () => ({ connection: connect({ maxRetriesPerRequest: null }), prefix: '{jobs}' });
const queue = new Queue('work', options());
const events = new QueueEvents('work', options());
// A listener for each job that is waited for.
queue.setMaxListeners(100);
let runs = 0;
const worker = new Worker(
  'work',
  async (job) => {
    if (job.data.fails && job.attemptsMade < 2) throw new Error('fails twice');
    runs++;
    return job.data.n * 2;
  },
  // A job whose worker never got the reply that gives it the job is found again after its lock has ended, which takes 30 s.
  { ...options(), concurrency: 8, stalledInterval: 5000 },
);
// Connections that break are made again; only what becomes of the jobs counts.
for (const part of [worker, queue, events]) part.on('error', () => {});
await events.waitUntilReady();

let n = 0;
while (working('{jobs}')) {
  const jobs = [];
  for (let i = 0; i < 40; i++, n++) {
    jobs.push(
      await queue.add('double', { n, fails: n % 10 === 0 }, {
        jobId: `job-${n}`,
        attempts: 10,
        backoff: { type: 'fixed', delay: 20 },
        delay: n % 7 === 0 ? 50 : 0,
        priority: n % 3 === 0 ? 1 : undefined,
      }),
    );
  }
  const results = await Promise.all(jobs.map((job) => job.waitUntilFinished(events, 120000)));
  results.forEach((result, i) => check(result === jobs[i].data.n * 2, `result of job ${jobs[i].id}`));
}
const counts = await queue.getJobCounts();
check(counts.completed === n && counts.failed === 0, `${n} jobs are completed: ${JSON.stringify(counts)}`);
done(`${n} jobs with delays, priorities and retries, each completed once; ${runs - n} ran again`);
