// SPDX-License-Identifier: Apache-2.0
// A local cluster with a password, three zones, some data and a hot slot.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { proxyTo } from './proxy.js';

/** Pictures for the manual get ordinary names. The test has names that look like markup. */
const PLAIN = process.argv.includes('--pictures');
export const HOT_KEY = PLAIN ? 'stock:sneaker-42' : '<img src=x onerror=alert(1)>';
export const CLIENT_NAME = PLAIN ? 'checkout' : '<b>checkout</b>';
export const REASON = PLAIN ? 'Flash sale' : 'Hot shard <img src=x onerror=alert(2)>';
export const SECRET_VALUE = 'card-4111';

const SESSIONS = 9000;

export class Cluster {
  password = randomUUID();
  viewerToken = randomUUID();
  adminToken = '';
  url = '';
  /** The same console behind TLS and a reverse proxy. */
  proxiedUrl = '';
  scratch = mkdtempSync(join(tmpdir(), 'dunlin-console-'));
  directory = join(this.scratch, 'cluster');
  /** @type {Map<number, {socket: import('node:net').Socket, waiting: ((line: string) => void)[]}>} */
  links = new Map();
  /** @type {Map<string, number>} */
  owners = new Map();
  refusals = new Set();

  /** @param {string} root @param {number} port */
  constructor(root, port) {
    this.script = join(root, 'bin/lib/scratch-cluster');
    this.port = port;
    this.ports = [0, 1, 2, 3, 4, 5].map((index) => port + index);
  }

  async start() {
    const env = { ...process.env, DUNLIN_PASSWORD: this.password, DUNLIN_WARM_UP_MS: '0' };
    const output = execFileSync(this.script, ['up', this.directory, String(this.port)], { env, encoding: 'utf8' });
    this.url = /(http:\S+) +web console/.exec(output)?.[1] ?? '';
    this.proxiedUrl = await proxyTo(this.url);
    const tokens = /the token is in (.+)/.exec(output)?.[1] ?? '';
    this.adminToken = readFileSync(tokens, 'utf8').trim();
    appendFileSync(tokens, `viewer vera ${this.viewerToken}\n`);
    for (const [index, port] of this.ports.entries()) {
      await this.send(port, 'CONFIG', 'SET', 'cluster-announce-location', `eu-1${'abcbca'[index]}/host-${index}`);
    }
    await Promise.all(Array.from({ length: SESSIONS }, (_, n) => this.store(`session:${n}`, 'x'.repeat(20 + ((n * n) % 900)))));
    await this.store('report:yearly', 'x'.repeat(20_000));
    await this.plantSlowCommands();
  }

  /** Afterwards the slow logs have only these entries, however busy the machine is. One node's setting differs. */
  async plantSlowCommands() {
    for (const port of this.ports) {
      await this.send(port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '60000000');
      await this.send(port, 'SLOWLOG', 'RESET');
    }
    // The hash tag puts the keys into the first shard.
    await Promise.all([
      this.send(this.port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '0'),
      this.send(this.port, 'SET', 'payment:{b}', SECRET_VALUE),
      this.send(this.port, 'SETRANGE', 'bitmap:{b}', '50000', 'x'),
      this.send(this.port, 'CONFIG', 'SET', 'slowlog-log-slower-than', '90000000'),
    ]);
  }

  /** Sends a command whose reply is one line. @param {number} port @param {string[]} words @returns {Promise<string>} */
  send(port, ...words) {
    if (!this.links.has(port)) this.open(port);
    const { socket, waiting } = /** @type {NonNullable<ReturnType<typeof this.links.get>>} */ (this.links.get(port));
    socket.write(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);
    return new Promise((resolve) => waiting.push(resolve));
  }

  /** @param {number} port */
  open(port) {
    const socket = connect(port, '127.0.0.1');
    /** @type {((line: string) => void)[]} */
    const waiting = [];
    this.links.set(port, { socket, waiting });
    createInterface({ input: socket, crlfDelay: Infinity })
      .on('line', (line) => waiting.shift()?.(line))
      .on('error', (error) => console.log(`node ${port}: ${error.message}`));
    void this.send(port, 'AUTH', this.password);
    void this.send(port, 'CLIENT', 'SETNAME', CLIENT_NAME);
  }

  /** Follows one redirect. @param {string} command @param {string} key @param {string[]} rest */
  async onKey(command, key, ...rest) {
    const reply = await this.send(this.owners.get(key) ?? this.port, command, key, ...rest);
    if (!reply.startsWith('-MOVED')) return reply;
    const port = Number(reply.split(':').at(-1));
    this.owners.set(key, port);
    return this.send(port, command, key, ...rest);
  }

  /** A new cluster on a busy machine may refuse writes for a moment. @param {string} key @param {string} value */
  async store(key, value) {
    const deadline = Date.now() + 60_000;
    for (let reply; (reply = await this.onKey('SET', key, value)) !== '+OK'; await setTimeout(100)) {
      if (!this.refusals.has(reply)) console.log(`retrying after ${reply}`);
      this.refusals.add(reply);
      if (Date.now() > deadline) throw new Error(`SET ${key}: ${reply}`);
    }
  }

  /** How many of the keys that were stored at the start cannot be found. */
  async missingKeys() {
    const replies = await Promise.all(Array.from({ length: SESSIONS }, (_, n) => this.onKey('EXISTS', `session:${n}`)));
    return replies.filter((reply) => reply === ':0').length;
  }

  /** About 2,000 commands a second, of which the hot key gets 30 %. */
  startLoad() {
    let turn = 0;
    this.load = setInterval(() => {
      for (let n = 0; n < 100; n++) void this.onKey('INCR', n < 30 ? HOT_KEY : `visits:${turn++ % 210}`);
    }, 50);
  }

  stopLoad() {
    clearInterval(this.load);
  }

  /** @param {string} name such as `node-5901` or `controlplane` @returns {number} */
  pid(name) {
    const { processes } = JSON.parse(readFileSync(join(this.directory, 'cluster.json'), 'utf8'));
    return processes.find((/** @type {{name: string}} */ one) => one.name === name).pid;
  }

  /** The CPU time of all nodes, in seconds. Linux counts it in hundredths. */
  cpuSeconds() {
    const fields = this.ports.flatMap((port) =>
      readFileSync(`/proc/${this.pid(`node-${port}`)}/stat`, 'utf8')
        .replace(/.*\) /, '')
        .split(' ')
        .slice(11, 13),
    );
    return fields.reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
  }

  stop() {
    this.stopLoad();
    for (const { socket } of this.links.values()) socket.destroy();
    execFileSync(this.script, ['down', this.directory]);
    rmSync(this.scratch, { recursive: true });
  }
}
