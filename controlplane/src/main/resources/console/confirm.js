// SPDX-License-Identifier: Apache-2.0
// The dialog that asks before every change.
import { h, render } from './dom.js';
import { capital, clusterLabel } from './format.js';
import { load, state } from './state.js';
import { commandLine, failure, form, notice } from './widgets.js';

/** The page behind the dialog has all of them. */
const WARNINGS_MAX = 5;

/**
 * @param {object} question
 * @param {string} question.title
 * @param {string} question.text
 * @param {string} question.verb the label of the button that agrees
 * @param {string[]} [question.warnings]
 * @param {string} [question.consent] a statement that must be ticked
 * @param {() => Child} [question.fields]
 * @param {(value: (name: string) => string) => string} question.line the clusterctl line for what has been typed
 * @param {(value: (name: string) => string) => Promise<unknown>} question.run
 */
export function confirmChange({ title, text, verb, warnings, consent, fields, line, run }) {
  const dialog = /** @type {HTMLDialogElement} */ (
    h('dialog', { 'aria-labelledby': 'question', oninput: draw, onclose: () => dialog.remove() })
  );
  /** @type {Loaded<unknown>} */
  const result = {};
  let busy = false;
  const cluster = clusterLabel(state.status?.cluster);
  /** @param {string} name */
  const value = (name) => [...dialog.querySelectorAll('input')].find((input) => input.name === name)?.value ?? '';

  async function submit() {
    busy = true;
    draw();
    await load(result, () => run(value));
    busy = false;
    if (result.error) draw();
    else dialog.close();
  }

  function draw() {
    render(
      dialog,
      form(
        submit,
        h('h2', { id: 'question' }, title),
        cluster && h('p', {}, 'Cluster ', h('strong', {}, cluster)),
        h('p', {}, text),
        warnings?.slice(0, WARNINGS_MAX).map((warning) => notice('warn', capital(warning))),
        consent && h('label.consent', {}, h('input', { type: 'checkbox', required: true }), consent),
        h('div.fields', {}, fields?.()),
        commandLine(line(value)),
        failure(result.error),
        h(
          'footer',
          {},
          h('button', { type: 'button', onclick: () => dialog.close() }, 'Back'),
          h('button.primary', { disabled: busy }, verb),
        ),
      ),
    );
  }

  draw();
  // The line depends on the fields, which exist only now.
  draw();
  document.body.append(dialog);
  dialog.showModal();
}
