// SPDX-License-Identifier: Apache-2.0
import { parseArgs } from 'node:util';

const DURABILITIES = ['lossless', 'async'];

export interface Options {
  names: string[];
  short: boolean;
  durability: string;
  port: number;
  json: boolean;
  help: boolean;
}

export const usage = (known: string[]): string => `bin/dev recipes [OPTIONS] [RECIPE...]

Starts a cluster, attacks the promise of each recipe and of its naive version, and removes the cluster.
Exits with 1 if a recipe breaks its promise, or if a naive version is not caught.

  --short            200 operations instead of 2,000, and only idempotency and lock have a primary killed
  --durability MODE  lossless (default) or async. In async mode, a killed primary can break a promise.
  --port PORT        first of the six nodes' ports; the control plane takes the one before (default: 7501)
  --json             print the results as JSON

Recipes: ${known.join(', ')}

Example: bin/dev recipes idempotency lock`;

/** Throws an error that names the mistake. */
export function parseOptions(args: string[], known: string[]): Options {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      short: { type: 'boolean', default: false },
      durability: { type: 'string', default: 'lossless' },
      port: { type: 'string', default: '7501' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`unknown recipe '${unknown}'; known: ${known.join(', ')}`);
  if (!DURABILITIES.includes(values.durability)) throw new Error(`--durability is ${DURABILITIES.join(' or ')}`);
  return { ...values, port: parsePort(values.port), names: positionals.length > 0 ? positionals : known };
}

export function parsePort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1025 || port > 55_000) throw new Error('--port must be from 1025 to 55000');
  return port;
}
