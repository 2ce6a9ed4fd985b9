// SPDX-License-Identifier: Apache-2.0
// The dialog that asks before every change.
import { ApiError } from './api.js';
import { h, render } from './dom.js';
import { clusterLabel } from './format.js';
import { changes, load, state } from './state.js';
import { commandLine, failure, form, notice } from './widgets.js';

/** The page behind the dialog has all of them. */
const WARNINGS_MAX = 5;
/** A control plane forgets its plans when it restarts. */
const OUTDATED_PLAN = ['STALE_PLAN', 'NOT_FOUND'];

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
 * @param {() => void} [question.replan] offered in place of `run` once that was refused for an outdated plan
 */
export function confirmChange({ title, text, verb, warnings, consent, fields, line, run, replan }) {
  const closed = new AbortController();
  const onclose = () => {
    closed.abort();
    dialog.remove();
  };
  const dialog = /** @type {HTMLDialogElement} */ (h('dialog', { 'aria-labelledby': 'question', oninput: draw, onclose }));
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

  function planAgain() {
    dialog.close();
    replan?.();
  }

  function draw() {
    const outdated = replan && result.error instanceof ApiError && OUTDATED_PLAN.includes(result.error.detail.code);
    render(
      dialog,
      form(
        submit,
        h('h2', { id: 'question' }, title),
        cluster && h('p', {}, 'Cluster ', h('strong', {}, cluster)),
        h('p', {}, text),
        warnings?.slice(0, WARNINGS_MAX).map((warning) => notice('warn', warning)),
        consent && h('label.consent', {}, h('input', { type: 'checkbox', required: true }), consent),
        h('div.fields', {}, fields?.()),
        commandLine(line(value)),
        failure(result.error, !outdated),
        h(
          'footer',
          {},
          h('button', { type: 'button', onclick: () => dialog.close() }, 'Back'),
          outdated
            ? h('button.primary', { type: 'button', onclick: planAgain }, 'Plan again')
            : h('button.primary', { disabled: busy }, verb),
        ),
      ),
    );
  }

  draw();
  // The line depends on the fields, which exist only now.
  draw();
  document.body.append(dialog);
  dialog.showModal();
  // The question belongs to the page behind it, and to the caller who has seen that page.
  const { signal } = closed;
  addEventListener('hashchange', () => dialog.close(), { signal });
  changes.addEventListener('redraw', () => state.session?.role === 'none' && dialog.close(), { signal });
}
