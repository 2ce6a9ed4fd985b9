// SPDX-License-Identifier: Apache-2.0
// A reverse proxy that ends TLS, and serves the console only below a path.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { request as forward } from 'node:http';
import { createServer } from 'node:https';
import { pipeline } from 'node:stream';

const PREFIX = '/tools/dunlin/';
const SELF_SIGNED = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout - -subj /CN=127.0.0.1';

/** It runs until the process ends. @param {string} consoleUrl @returns {Promise<string>} the console's address behind it */
export async function proxyTo(consoleUrl) {
  const pem = execFileSync('openssl', SELF_SIGNED.split(' '), { stdio: 'pipe' });
  const server = createServer({ key: pem, cert: pem }, (request, response) => {
    const { url = '', method, headers } = request;
    if (!url.startsWith(PREFIX)) return void response.writeHead(404).end();
    const upstream = forward(consoleUrl, { path: url.slice(PREFIX.length - 1), method, headers, agent: false }, (reply) => {
      response.writeHead(reply.statusCode ?? 502, reply.headers).flushHeaders();
      pipeline(reply, response, () => {});
    });
    upstream.on('error', () => (response.headersSent ? response.destroy() : response.writeHead(502).end('Bad Gateway')));
    response.on('close', () => upstream.destroy());
    request.pipe(upstream);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `https://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}${PREFIX}`;
}
