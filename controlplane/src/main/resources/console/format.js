// SPDX-License-Identifier: Apache-2.0
// Turns numbers, names and bytes into text.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

/** @typedef {number | string} Numeric */

/** @param {Numeric} value */
export const whole = (value) => WHOLE.format(Number(value));
/** @param {number} share */
export const percent = (share) => `${SHORT.format(share * 100)}%`;
/** @param {Numeric} unixMs */
export const clock = (unixMs) => CLOCK.format(Number(unixMs));
/** @param {Numeric} unixMs */
export const date = (unixMs) => DATE.format(Number(unixMs));
/** @param {Numeric} number @param {string} noun */
export const count = (number, noun) => `${whole(number)} ${noun}${Number(number) === 1 ? '' : 's'}`;
/** @param {string} text */
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
/** `NODE_DOWN` becomes `Node down`. @param {string} name */
export const words = (name) => capital(name.toLowerCase().replaceAll('_', ' '));

/** @param {Numeric} value */
export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(value))) / 10));
  return `${SHORT.format(Number(value) / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @param {Numeric} microseconds */
export function duration(microseconds) {
  const value = Number(microseconds);
  if (value < 1e3) return `${SHORT.format(value)} µs`;
  if (value < 1e6) return `${SHORT.format(value / 1e3)} ms`;
  return value < 120e6 ? `${SHORT.format(value / 1e6)} s` : `${whole(value / 60e6)} min`;
}

/** @param {Api.SlotRange[]} all */
export function ranges(all) {
  const shown = all.slice(0, 3).map(({ first, last }) => (first === last ? first : `${first}–${last}`));
  return shown.join(', ') + (all.length > 3 ? ` and ${all.length - 3} more` : '');
}

/** Shows bytes as UTF-8 if they are printable text, and otherwise with `\xNN`. @param {string} base64 */
export function printable(base64) {
  const raw = atob(base64);
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(Uint8Array.from(raw, (char) => char.charCodeAt(0)));
  return /[\p{C}\ufffd]/u.test(text) ? raw.replace(/[^ -~]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`) : text;
}

/** @param {string} text */
export const toBase64 = (text) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));

/** A command line that is safe to paste into a shell. @param {Numeric[]} args */
export function clusterctl(...args) {
  const quoted = args.map(String).map((arg) => (/^[\w@%+=:,./-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`));
  return ['clusterctl', ...quoted].join(' ');
}
