// SPDX-License-Identifier: Apache-2.0
import { parseArgs } from 'node:util';
import { parsePort } from '../../../examples/recipes/stress/options.js';

export interface Options {
  libraries: string[];
  short: boolean;
  dir?: string;
  port: number;
  json: boolean;
  help: boolean;
}

export const usage = (known: string[]): string => `bin/dev once [OPTIONS]

Starts a lossless cluster whose syncs take 2 ms longer, and lets each client library write to it, with and without its package.
It kills a primary 10 times, freezes one 3 times, partitions one, migrates slots and restarts all nodes.
Exits with 1 unless every write with a package ran exactly once and got its reply, and some writes without one ran twice.
Histories and logs are in target/once. It needs Linux and a C compiler.

  --only LIBRARY  try only this one; may be repeated
  --short         each kind of fault once
  --dir DIR       keep the nodes' data in a new directory below DIR, to choose the disk (default: target/once)
  --port PORT     first of the six nodes' ports; the control plane takes the one before (default: 7701)
  --json          print the results as JSON
  --check         only lint the trial and test its checker

Libraries: ${known.join(', ')}

Example: bin/dev once --short --only ioredis`;

/** Throws an error that names the mistake. */
export function parseOptions(args: string[], known: string[]): Options {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: 'string', multiple: true, default: known },
      short: { type: 'boolean', default: false },
      dir: { type: 'string' },
      port: { type: 'string', default: '7701' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  const unknown = values.only.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`unknown library '${unknown}'; known: ${known.join(', ')}`);
  return { ...values, port: parsePort(values.port), libraries: [...new Set(values.only)] };
}
