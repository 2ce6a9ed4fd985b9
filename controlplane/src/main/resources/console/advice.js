// SPDX-License-Identifier: Apache-2.0
// Shows what the control plane advises after a refusal or a failure.
import { h } from './dom.js';
import { commandLine } from './widgets.js';

/** The sentence is text, and only its commands get a box. @param {Api.ErrorDetail | Api.WorkflowError} error */
export function nextSteps({ nextCommand: sentence = '', commandLines = [] }) {
  return [sentence !== '' && !commandLines.includes(sentence) && h('p', {}, `Next: ${sentence}`), commandLines.map(commandLine)];
}
