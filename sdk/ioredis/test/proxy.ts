// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export const HOST = '127.0.0.1';

type Fault = 'lose request' | 'lose reply' | 'cut reply' | 'stay silent';

/** A TCP proxy that breaks the connection on which a certain request passes. */
export class Proxy {
  /** Everything that clients have sent, with spaces between the words. */
  seen = '';
  /** Closes new connections at once. */
  isRefusing = false;
  /** Makes the node behave like a server that does not know ONCE. */
  hidesOnce = false;
  #planned: { fault: Fault; words: string; then?: () => unknown } | undefined;
  readonly #server = createServer();
  readonly #sockets = new Set<Socket>();

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Whether the planned fault is still to come. */
  get isArmed(): boolean {
    return this.#planned !== undefined;
  }

  async listen(target: () => number): Promise<void> {
    this.#server.on('connection', (client) => (this.isRefusing ? client.destroy() : this.#relay(client, connect(target(), HOST))));
    await once(this.#server.listen(0, HOST), 'listening');
  }

  /** Applies the fault once, to the next request with these words. `then` runs before the client notices. */
  plan(fault: Fault, words: string, then?: () => unknown): void {
    this.#planned = { fault, words, then };
  }

  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  reset(): void {
    this.#planned = undefined;
    this.seen = '';
    this.isRefusing = this.hidesOnce = false;
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #relay(client: Socket, node: Socket): void {
    for (const [socket, other] of [[client, node], [node, client]] as const) {
      this.#sockets.add(socket.setNoDelay().setEncoding('latin1'));
      socket.on('error', () => other.destroy());
      socket.on('close', () => {
        this.#sockets.delete(socket);
        other.end();
      });
    }
    let onReply = (data: string): unknown => client.write(this.hidesOnce ? data.replaceAll('XNCE', 'ONCE') : data, 'latin1');
    node.on('data', (data: string) => onReply(data));
    client.on('data', (data: string) => {
      const words = data.replace(/[*$]\d+\r\n/g, '').replaceAll('\r\n', ' ');
      this.seen += words;
      const planned = this.#planned;
      if (planned !== undefined && words.includes(planned.words)) {
        this.#planned = undefined;
        const end = async (last: string): Promise<void> => {
          onReply = () => undefined;
          await planned.then?.();
          if (planned.fault !== 'stay silent') client.end(last, 'latin1');
        };
        if (planned.fault === 'lose request') return void end('');
        onReply = (reply) => end(planned.fault === 'cut reply' ? reply.slice(0, reply.indexOf('\n') + 1) : '');
      }
      if (client.writable) node.write(this.hidesOnce ? data.replaceAll('ONCE', 'XNCE') : data, 'latin1');
    });
  }
}
