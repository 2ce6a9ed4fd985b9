// SPDX-License-Identifier: Apache-2.0
// The results as a table.
import type { Finding, Trial } from './trial.js';

/** `error` means that the attack could not be finished. */
export type Result = (Finding | { error: string }) & { primaryKilled: boolean };

export interface Row extends Pick<Trial, 'name' | 'promise' | 'mistake'> {
  correct: Result;
  naive: Result;
}

const WIDTHS = [18, 36, 38];

export const HEADING = line(['recipe', 'promise', 'correct version', 'naive version']);

export const LEGEND = '* a primary was killed during the test';

/** The recipe must keep its promise, and the naive version must break it. */
export function passed({ correct, naive }: Row): boolean {
  return 'held' in correct && correct.held && 'held' in naive && !naive.held;
}

export function format(row: Row): string {
  const correct = cell(row.correct, 'holds', 'BROKEN');
  const naive = `${cell(row.naive, 'NOT CAUGHT', 'fails')} (${row.mistake})`;
  const errors = [row.correct, row.naive].flatMap((result) => ('error' in result ? [`  ${result.error}`] : []));
  return [line([row.name, row.promise, correct, naive]), ...errors].join('\n');
}

function cell(result: Result, held: string, broken: string): string {
  const mark = result.primaryKilled ? '*' : '';
  return 'error' in result ? `ERROR${mark}` : `${result.held ? held : broken}${mark}: ${result.seen}`;
}

function line(cells: string[]): string {
  return cells.map((text, column) => text.padEnd(WIDTHS[column] ?? 0)).join(' ');
}
