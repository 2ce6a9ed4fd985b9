// SPDX-License-Identifier: Apache-2.0
// Two microservices that call each other through Redis.
//
// Its requests travel by publishing, which promises nothing while connections are made anew; Moleculer tries a call again after its
// timeout. So every call must be answered, and answered right.
import { ServiceBroker } from 'moleculer';
import { check, clustered, done, host, port, working } from './server.js';

const transporter = {
  type: 'Redis',
  options: clustered ? { cluster: { nodes: [{ host, port }] } } : { host, port },
};
const broker = (nodeID) =>
  new ServiceBroker({ nodeID, transporter, logger: false, requestTimeout: 2000, retryPolicy: { enabled: true, retries: 20, delay: 50 } });
const server = broker('server');
server.createService({ name: 'math', actions: { add: ({ params }) => params.a + params.b } });
const client = broker('client');
await Promise.all([server.start(), client.start()]);
await client.waitForServices('math');
let calls = 0;
while (working('MOL.REQ.server')) {
  check((await client.call('math.add', { a: calls, b: 1 })) === ++calls, 'the sum is right');
}
done(`${calls} calls from one process's broker to the other's`);
