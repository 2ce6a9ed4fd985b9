// SPDX-License-Identifier: Apache-2.0
import type { Lab } from './lab.js';

/** Whether the promise held, and what the test counted. */
export interface Finding {
  held: boolean;
  seen: string;
}

/** One attack on a recipe's promise. The recipe must withstand it, and the naive version must not. */
export interface Trial {
  /** The name of the recipe's file. */
  name: string;
  promise: string;
  /** How the naive version works. */
  mistake: string;
  correct: (lab: Lab) => Promise<Finding>;
  naive: (lab: Lab) => Promise<Finding>;
}

/** Runs the same attack on both versions. */
export function trial<Version>(
  about: Pick<Trial, 'name' | 'promise' | 'mistake'> & { correct: Version; naive: NoInfer<Version> },
  attack: (lab: Lab, version: Version) => Promise<Finding>,
): Trial {
  return { ...about, correct: (lab) => attack(lab, about.correct), naive: (lab) => attack(lab, about.naive) };
}

/** The promise held if `bad` is 0. */
export function noneOf(bad: number, of: number, what: string): Finding {
  return { held: bad === 0, seen: `${bad} of ${of} ${what}` };
}
