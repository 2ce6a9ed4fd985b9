// SPDX-License-Identifier: Apache-2.0
// A control plane whose replies are made up. The files of the console are the real ones.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/** Only the fields that the pages read. @template T @typedef {{[K in keyof T]?: Part<T[K]>}} Part */
/** An array for a stream. @typedef {{[M in keyof Api.Replies]?: Part<Api.Replies[M] | Api.Replies[M][]> | {error: Part<Api.ErrorDetail>}}} Replies */

/** @template T @param {number} length @param {(index: number) => T} make */
export const list = (length, make) => Array.from({ length }, (_, index) => make(index));

/** @param {unknown} result */
const line = (result) => `${JSON.stringify({ result })}\n`;

/** The caller may change `replies` at any time. @param {Replies} replies @param {string} filesUrl */
export async function serve(replies, filesUrl) {
  /** The latest request to each method. @type {Map<string, Record<string, unknown>>} */
  const requests = new Map();
  /** The open streams. @type {Map<import('node:http').ServerResponse, string>} */
  const streams = new Map();
  let down = false;
  const server = createServer(async (request, response) => {
    const method = /** @type {keyof Api.Replies} */ (request.url?.replace('/api/v1/', ''));
    const reply = replies[method];
    if (down) return void response.writeHead(502).end('Bad Gateway');
    if (!reply) {
      const file = await fetch(filesUrl + request.url);
      response.writeHead(file.status, { 'content-type': file.headers.get('content-type') ?? '' }).end(await file.text());
      return;
    }
    requests.set(method, JSON.parse(await text(request)));
    if (Array.isArray(reply)) {
      const socket = response.writeHead(200);
      socket.write(reply.map(line).join(''));
      streams.set(response, method);
      const keepAlive = setInterval(() => socket.write('\n'), 5000);
      response.on('close', () => {
        clearInterval(keepAlive);
        streams.delete(response);
      });
    } else {
      response.writeHead('error' in reply ? 409 : 200).end(JSON.stringify(reply));
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  const close = () => {
    server.closeAllConnections();
    server.close();
  };
  /** Sends a message to the open streams of a method. @template {keyof Api.Replies} M @param {M} method @param {Part<Api.Replies[M]>} result */
  const push = (method, result) => streams.forEach((open, socket) => open === method && socket.write(line(result)));
  /** Answers as a proxy does while its control plane is stopped. @param {boolean} stopped */
  const setDown = (stopped) => {
    down = stopped;
    if (stopped) server.closeAllConnections();
  };
  return { url: `http://127.0.0.1:${port}`, requests, push, setDown, close, disconnect: () => server.closeAllConnections() };
}
