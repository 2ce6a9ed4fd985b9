// SPDX-License-Identifier: Apache-2.0
// Sessions of a web application, with node-redis.
//
// A session that was written is there until it ends, during and after a planned failover, and when a primary is killed. Then requests may
// end with an error, as the client does not repeat what was under way; the visitor tries again.
import { RedisStore } from 'connect-redis';
import { createClient, createCluster } from 'redis';
import { check, clustered, crashing, done, host, pause, port, working } from './server.js';

const url = `redis://${host}:${port}`;
const client = clustered ? createCluster({ rootNodes: [{ url }] }) : createClient({ url });
client.on('error', () => {});
await client.connect();
const store = new RedisStore({ client, prefix: 'session:', ttl: 600 });
const kept = [];
let sessions = 0;
let errors = 0;

async function request(action) {
  for (;;) {
    try {
      return await action();
    } catch (error) {
      check(crashing, `no errors: ${error}`);
      errors++;
      await pause(20);
    }
  }
}

while (working('session:1')) {
  const id = `${sessions++}`;
  const session = { cookie: { maxAge: 60000 }, user: `user ${id}`, cart: [1, 2, 3] };
  await request(() => store.set(id, session));
  check((await request(() => store.get(id)))?.user === session.user, `session ${id} is found again`);
  await request(() => store.touch(id, session));
  if (sessions % 2 === 0) {
    kept.push(id);
  } else {
    await request(() => store.destroy(id));
    check(!(await request(() => store.get(id))), `session ${id} has ended`);
  }
}
for (const id of kept) check((await store.get(id))?.user === `user ${id}`, `session ${id} is kept`);
done(`${sessions} sessions, of which ${kept.length} were kept and the others ended${errors ? `; ${errors} requests failed and were repeated` : ''}`);
