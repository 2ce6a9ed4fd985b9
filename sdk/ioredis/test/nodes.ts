// SPDX-License-Identifier: Apache-2.0
// Real nodes, each behind a proxy that can lose what passes it.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { HOST, Proxy } from './proxy.ts';

const LAUNCHER = join(import.meta.dirname, '../../../dunlin-node');
const ENVIRONMENT = { DUNLIN_WARM_UP_MS: '0', DUNLIN_JAVA_OPTS: '-XX:TieredStopAtLevel=1', ...process.env };

export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`not within 60 s: ${condition.toString()}`);
    await setTimeout(10);
  }
}

export class Node {
  readonly proxy = new Proxy();
  port = 0;
  busPort = 0;
  /** A plain client that does not pass the proxy. */
  direct!: Redis;
  readonly #directory = mkdtempDisposableSync(join(tmpdir(), 'dunlin-ioredis-'));
  #process: ChildProcess | undefined;

  async start(isCluster: boolean): Promise<void> {
    // The proxy's port must not be one that the node is about to take.
    await this.proxy.listen(() => this.port);
    [this.port, this.busPort] = await Promise.all([freePort(), freePort()]);
    const cluster = isCluster ? ['--cluster-enabled', 'yes', '--cluster-port', `${this.busPort}`] : [];
    const options = ['--bind', HOST, '--port', `${this.port}`, '--dir', this.#directory.path, '--save', '', ...cluster];
    const child = spawn(LAUNCHER, options, { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'inherit'] });
    this.#process = child;
    let log = '';
    child.stdout.on('data', (data: Buffer) => (log += data.toString()));
    this.direct = new Redis(this.port, HOST, { retryStrategy: () => 50, maxRetriesPerRequest: null }).on('error', () => undefined);
    await until(() => this.direct.status === 'ready' || child.exitCode !== null);
    if (child.exitCode !== null) throw new Error(`the node has ended:\n${log}`);
  }

  async stop(): Promise<void> {
    this.direct.disconnect();
    this.proxy.close();
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'exit');
    this.#directory.remove();
  }
}

async function freePort(): Promise<number> {
  await using server = createServer().listen(0, HOST);
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
