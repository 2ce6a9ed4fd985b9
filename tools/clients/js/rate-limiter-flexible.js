// SPDX-License-Identifier: Apache-2.0
// A rate limiter under concurrency.
//
// It counts with one atomic command, so never more than the limit may pass. A failover may not let a count be forgotten, nor may the
// death of a primary. Requests whose replies are lost then are counted again, so the user of that moment may get less than the limit.
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { check, connect, crashing, done, working } from './server.js';

const limiter = new RateLimiterRedis({ storeClient: connect(), keyPrefix: '{limits}', points: 20, duration: 600 });
let users = 0;
let short = 0;
while (working('{limits}')) {
  const user = `user${users++}`;
  const answers = await Promise.allSettled(Array.from({ length: 50 }, () => limiter.consume(user)));
  const allowed = answers.filter((answer) => answer.status === 'fulfilled').length;
  const broken = answers.filter((answer) => answer.reason instanceof Error);
  check(broken.length === 0, `no errors: ${broken[0]?.reason}`);
  if (crashing && allowed < 20) short++;
  else check(allowed === 20, `20 of 50 requests are allowed, not ${allowed}`);
}
check(short <= 1, `${short} users got less than the limit`);
done(`${users} users with 50 requests at once each, exactly 20 allowed${short ? ', except for one who got less' : ''}`);
