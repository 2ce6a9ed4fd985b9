// SPDX-License-Identifier: Apache-2.0
import type { Violation } from './checker.js';
import type { Call } from './history.js';

const EXAMPLES = 5;

export type Mode = 'once' | 'plain';

export interface Row extends Record<Violation['kind'] | 'calls' | 'unknown' | 'errors', number> {
  library: string;
  mode: Mode;
  passed: boolean;
  examples: string[];
}

export function summarize(library: string, mode: Mode, calls: Call[], violations: Violation[]): Row {
  const sum = (kind: Violation['kind']): number => violations.reduce((total, each) => total + (each.kind === kind ? each.count : 0), 0);
  const [doubled, lost, wrong] = [sum('doubled'), sum('lost'), sum('wrong')];
  const failures = calls.filter((call) => call.outcome !== 'ok');
  const unknown = failures.filter((call) => call.outcome === 'unknown').length;
  // A plain client must be caught, or the faults have proved nothing. But it must not lose a write either.
  const passed = mode === 'once' ? calls.length > 0 && violations.length + failures.length === 0 : doubled > 0 && lost + wrong === 0;
  const examples = [
    ...violations.filter((each) => mode === 'once' || each.kind !== 'doubled').slice(0, EXAMPLES).map((each) => `${each.kind}: ${each.detail}`),
    ...failures.slice(0, EXAMPLES).map((call) => `${call.outcome}: ${call.key}: ${call.reply}`),
  ];
  return { library, mode, calls: calls.length, doubled, lost, wrong, unknown, errors: failures.length - unknown, passed, examples };
}

export function format(rows: Row[]): string {
  const line = (name: string, cells: (string | number)[], verdict: string): string =>
    `${name.padEnd(26)}${cells.map((cell) => String(cell).padStart(12)).join('')}  ${verdict}`.trimEnd();
  const lines = rows.flatMap((row) => [
    line(`${row.library}, ${row.mode === 'once' ? 'with' : 'without'} package`, [row.calls, row.doubled, row.lost, row.wrong, row.unknown, row.errors], verdict(row)),
    ...(row.passed ? [] : row.examples.map((example) => `  ${example}`)),
  ]);
  return [line('', ['calls', 'ran twice', 'lost', 'wrong reply', 'unknown', 'errors'], ''), ...lines].join('\n');
}

function verdict({ mode, passed, doubled }: Row): string {
  if (mode === 'once') return passed ? 'exactly once' : 'BROKEN';
  if (passed) return 'caught';
  return doubled === 0 ? 'NOT CAUGHT' : 'BROKEN';
}
