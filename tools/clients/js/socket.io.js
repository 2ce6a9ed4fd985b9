// SPDX-License-Identifier: Apache-2.0
// Two chat servers that pass messages on to each other.
//
// Publishing reaches who is subscribed at that moment and promises nothing else. So every message must arrive at the first try, but
// while the cluster changes or a primary dies, when a subscription has to follow its channel, a chat may have to say it again.
import { createServer } from 'node:http';
import { createShardedAdapter } from '@socket.io/redis-adapter';
import { createClient, createCluster } from 'redis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { changing, check, clustered, crashing, done, host, pause, port, working } from './server.js';

const url = `redis://${host}:${port}`;

async function connect() {
  const client = clustered ? createCluster({ rootNodes: [{ url }] }) : createClient({ url, RESP: 3 });
  client.on('error', () => {});
  await client.connect();
  return client;
}

async function server() {
  const http = createServer();
  const sockets = new Server(http, { adapter: createShardedAdapter(await connect(), await connect()) });
  sockets.on('connection', (socket) => {
    socket.join('room');
    socket.on('say', (text) => sockets.to('room').emit('said', text));
  });
  await new Promise((resolve) => http.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${http.address().port}`;
}

const addresses = [await server(), await server()];
const [one, other] = addresses.map((address) => io(address));
const heard = new Set();
let onHeard = () => {};
other.on('said', (text) => {
  heard.add(text);
  onHeard(text);
});
await Promise.all([one, other].map((socket) => new Promise((resolve) => socket.on('connect', resolve))));

// Says something and waits until it was heard, for at most so long.
async function say(text, ms) {
  one.emit('say', text);
  // An earlier text that was said twice may still arrive.
  const arrival = new Promise((resolve) => (onHeard = (said) => said === text && resolve()));
  if (!heard.has(text)) await Promise.race([arrival, pause(ms)]);
  return heard.has(text);
}

// The subscriptions are there when the first message arrives.
while (!(await say('hello', 100)));
let sent = 0;
let again = 0;
// The adapter gives each room a channel of its own.
while (working('socket.io#/#room#')) {
  const text = `message ${sent++}`;
  const deadline = Date.now() + (crashing ? 90000 : 30000);
  while (!(await say(text, changing ? 200 : 10000))) {
    check(changing && Date.now() < deadline, `the other server hears ${text}`);
    again++;
  }
}
done(`${sent} messages reached the clients of the other server; ${again} had to be said again`);
