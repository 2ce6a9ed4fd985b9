// SPDX-License-Identifier: Apache-2.0
// Small parts that several pages use.
import { nextSteps, sentence } from './advice.js';
import { ApiError, NoAnswer } from './api.js';
import { address } from './cluster.js';
import { h } from './dom.js';
import { ago, clock, whole } from './format.js';
import { openPlan } from './review.js';
import { errorStamps, may, redraw, state } from './state.js';

export { commandLine } from './advice.js';

/** A poll renews its result within this time after a change, so a warning would only flicker. */
const RENEWAL_MS = 2000;

/** A longer word, such as a client's name, may be broken anywhere, so that it does not widen its table. */
const LONG_WORD = /\S{29}/;

/** Each tone has a symbol too, so that colour is never the only difference. */
export const SYMBOLS = { good: '✓', warn: '!', bad: '✕', info: 'i', plain: '' };

/** @param {Tone} tone @param {string} text */
export const badge = (tone, text) => h(`span.badge.${tone}`, {}, SYMBOLS[tone] && h('b', { 'aria-hidden': 'true' }, SYMBOLS[tone]), text);
/** @param {Child[]} content */
export const muted = (...content) => h('span.muted', {}, content);
/** @param {Child} text */
export const code = (text) => h('code', {}, text);
/** @param {string} text */
export const empty = (text) => h('p.empty', {}, text);
/** @param {number} slot */
export const slotLink = (slot) => h('a', { href: `#/slots?slot=${slot}` }, slot);
/** @param {Api.Node} node */
export const nodeLink = (node) => h('a', { href: `#/node?id=${encodeURIComponent(node.id)}` }, address(node));
/** @param {string} title @param {Child} aside @param {Child[]} content */
export const card = (title, aside, ...content) => h('section.card', {}, h('header', {}, h('h2', {}, title), aside), content);
/** @param {[string, Child][]} pairs */
export const facts = (pairs) =>
  h(
    'dl.facts',
    {},
    pairs.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))),
  );
/** @param {number} value @param {number} max @param {string} label */
export const bar = (value, max, label) => h('progress', { value, max: max || 1, 'aria-label': label });
/** @param {Tone} tone @param {Child[]} content */
export const notice = (tone, ...content) => h(`div.notice.${tone}`, { role: tone === 'bad' ? 'alert' : undefined }, content);
/** @param {string} label @param {string} name @param {Parameters<typeof h>[1]} attributes */
export const field = (label, name, attributes = {}) =>
  h('label', {}, label, h('input', { name, autocomplete: 'off', maxlength: 500, ...attributes }));

/** A search field that reports each keystroke. @param {string} placeholder @param {(text: string) => void} change */
export function filterField(placeholder, change) {
  /** @param {InputEvent} event */
  const oninput = (event) => {
    change(/** @type {HTMLInputElement} */ (event.target).value.trim().toLowerCase());
    redraw();
  };
  return field('Filter', 'filter', { type: 'search', placeholder, oninput });
}

/** A button that is off for a caller without the role. @param {string} label @param {Role} role @param {(() => unknown) | undefined} onclick */
export function action(label, role, onclick, style = '') {
  const title = may(role) ? undefined : `Needs the role ${role}`;
  return h(`button${style}`, { type: onclick ? 'button' : 'submit', disabled: !may(role), title, onclick }, label);
}

/** @param {string} label @param {Change} change */
export const planButton = (label, change, style = '') => action(label, change.role, () => openPlan(change), style);

/** @param {(value: (name: string) => string) => unknown} submit @param {Child[]} content */
export function form(submit, ...content) {
  /** @param {SubmitEvent} event */
  const onsubmit = (event) => {
    event.preventDefault();
    const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
    submit((name) => String(data.get(name) ?? ''));
  };
  return h('form', { onsubmit }, content);
}

/** @template {string} T @param {string} label @param {[T, string][]} options @param {T} chosen @param {(value: T) => void} choose */
export function choice(label, options, chosen, choose) {
  return h(
    'div.choice',
    { role: 'group', 'aria-label': label },
    options.map(([value, text]) => {
      const onclick = () => {
        choose(value);
        redraw();
      };
      return h('button', { type: 'button', 'aria-pressed': String(value === chosen), onclick }, text);
    }),
  );
}

/** A heading that begins with `#` marks a column of numbers. On a phone, each cell shows its own heading. @param {string[]} headings @param {Child[][]} rows */
export function table(headings, rows) {
  const styles = headings.map((heading) => (heading.startsWith('#') ? '.number' : ''));
  const labels = headings.map((heading) => heading.replace(/^#/, ''));
  return h(
    'table',
    {},
    h(
      'thead',
      {},
      h(
        'tr',
        {},
        labels.map((label, index) => h(`th${styles[index]}`, { scope: 'col' }, label)),
      ),
    ),
    h(
      'tbody',
      {},
      rows.map((row) =>
        h(
          'tr',
          {},
          row.map((cell, index) =>
            h(
              `td${styles[index]}`,
              { 'data-label': labels[index] },
              typeof cell === 'string' && LONG_WORD.test(cell) ? h('span.long', {}, cell) : cell,
            ),
          ),
        ),
      ),
    ),
  );
}

/** Shows a long list in parts, so that a large cluster is as fast as a small one. @param {number} step */
export function pager(step) {
  let limit = step;
  const onclick = () => {
    limit += step * 2;
    redraw();
  };
  /** @template T @param {T[]} items @param {(shown: T[]) => Child} view */
  return (items, view) => [
    view(items.slice(0, limit)),
    items.length > limit &&
      h('p.more', {}, muted(`${whole(limit)} of ${whole(items.length)}`), h('button', { type: 'button', onclick }, 'Show more')),
  ];
}

/** Says how old a result or an error is, and warns if the cluster has changed since. @param {Stamp | undefined} stamp */
export const age = (stamp) =>
  stamp &&
  h(
    'p.age',
    {},
    muted(`As of ${clock(stamp.localMs)}, ${ago(Date.now() - stamp.localMs)}`),
    stamp.conditions !== state.conditions && Date.now() - stamp.localMs > RENEWAL_MS && badge('warn', 'The cluster has changed since'),
  );

/** @param {Error | undefined} error @param {boolean} advises false if a button is the next step */
export function failure(error, advises = true) {
  const stamp = error && errorStamps.get(error);
  // A poll tries again by itself, but what the user has asked for is never repeated unasked.
  if (error instanceof NoAnswer && stamp && stamp.connections !== state.connections)
    return notice('plain', `The connection was interrupted at ${clock(stamp.localMs)}, and is back. Try again.`);
  const detail = error instanceof ApiError ? error.detail : undefined;
  return error && notice('bad', h('p', {}, sentence(error.message, detail?.advice)), advises && detail && nextSteps(detail), age(stamp));
}

/** Shows a result with its age, or its error. @template T @param {Loaded<T>} source @param {string} waiting @param {(value: T) => Child} view */
export const loaded = (source, waiting, view) => [
  failure(source.error),
  !!source.value && age(source.stamp),
  source.value ? view(source.value) : !source.error && empty(waiting),
];
