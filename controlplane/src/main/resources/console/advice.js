// SPDX-License-Identifier: Apache-2.0
// Shows what the control plane advises, with commands that address this cluster.
import { address, answers } from './cluster.js';
import { sentenceWithRoute, withRoute } from './commands.js';
import { h } from './dom.js';
import { capital } from './format.js';
import { state } from './state.js';

const SEEDS_MAX = 3;

function route() {
  const { localDirectory = '', server = '', tls = false } = state.session ?? {};
  const seeds = state.status?.nodes.filter(answers).slice(0, SEEDS_MAX).map(address) ?? [];
  return { localDirectory, server, tls, seeds };
}

/** @param {string} line */
export const addressed = (line) => withRoute(line, route());
/** @param {string} line */
export const commandLine = (line) => h('code.command', {}, addressed(line));
/** A text of the control plane. @param {string} text @param {string[]} advice the field of its message */
export const advised = (text, advice = []) => sentenceWithRoute(text, advice, route());
/** The same at the start of a line. @param {string} text @param {string[]} [advice] */
export const sentence = (text, advice) => (text.startsWith('clusterctl ') ? advised(text, advice) : capital(advised(text, advice)));

/** The sentence is text, and only its commands get a box. @param {Api.ErrorDetail | Api.WorkflowError} error */
export function nextSteps({ code, nextCommand = '', commandLines = [], advice }) {
  // The advice for these two is about options of clusterctl, which nobody has typed here.
  if (code === 'PERMISSION_DENIED' || code === 'UNAUTHENTICATED') return h('p', {}, 'Next: sign in with a token that has the role.');
  if (commandLines.some((line) => line.endsWith(' --help'))) return h('p', {}, 'Next: correct the input, and try again.');
  const isSentence = nextCommand !== '' && !commandLines.includes(nextCommand);
  return [isSentence && h('p', {}, `Next: ${advised(nextCommand, advice)}`), commandLines.map(commandLine)];
}
