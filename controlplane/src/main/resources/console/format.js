// SPDX-License-Identifier: Apache-2.0
// Turns numbers, names and bytes into text.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const ZONE = new Intl.DateTimeFormat('en-GB', { timeZoneName: 'shortOffset' });
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
const ACRONYMS = /\b(acl|aof|ca|cpu|gc|oom|rdb|tls|ttl)(s?)\b/g;

/** @typedef {number | string} Numeric */

/** @param {Numeric} value */
export const whole = (value) => WHOLE.format(Number(value));
/** Small rates keep their fraction. @param {number} value */
export const rate = (value) => (value < 10 ? SHORT.format(value) : whole(value));
/** @param {number} share */
export const percent = (share) => (share > 0 && share < 0.001 ? '<0.1%' : `${SHORT.format(share * 100)}%`);
/** @template T @param {T | undefined} value @param {(value: T) => string} format */
export const orUnknown = (value, format) => (value === undefined ? 'unknown' : format(value));
/** The zone of all times that the console shows. @param {number} unixMs */
export const timeZone = (unixMs) => ZONE.formatToParts(unixMs).find((part) => part.type === 'timeZoneName')?.value ?? '';
/** @param {Numeric} unixMs */
export const clock = (unixMs) => CLOCK.format(Number(unixMs));
/** @param {Numeric} unixMs */
export const date = (unixMs) => DATE.format(Number(unixMs));
/** @param {Numeric} number @param {string} noun */
export const count = (number, noun) => `${whole(number)} ${noun}${Number(number) === 1 ? '' : 's'}`;
/** A host name at the start stays as it is. @param {string} text */
export const capital = (text) => text.replace(/^[a-z](?=[a-z]*[,:;]?( |$))/, (first) => first.toUpperCase());
/** `NODE_DOWN` becomes `Node down`, and `TLS_OFF` becomes `TLS off`. @param {string} name */
export const words = (name) =>
  capital(
    name
      .toLowerCase()
      .replaceAll('_', ' ')
      .replace(ACRONYMS, (_, acronym, plural) => acronym.toUpperCase() + plural),
  );

/** Such as `40 s ago`. @param {number} ms */
export const ago = (ms) => (ms < 2000 ? 'just now' : `${duration(Math.floor(ms / 1000) * 1e6)} ago`);

/** @param {Numeric} value */
export function bytes(value) {
  if (!(Number(value) >= 0)) return 'unknown';
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(value))) / 10));
  return `${SHORT.format(Number(value) / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @param {Numeric} microseconds */
export function duration(microseconds) {
  const value = Number(microseconds);
  if (value < 1e3) return `${SHORT.format(value)} µs`;
  if (value < 1e6) return `${SHORT.format(value / 1e3)} ms`;
  if (value < 120e6) return `${SHORT.format(value / 1e6)} s`;
  return value < 7200e6 ? `${whole(value / 60e6)} min` : `${whole(value / 3600e6)} h`;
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

/** @param {string} word */
export const shellWord = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** A command line that is safe to paste into a shell. @param {Numeric[]} args */
export const clusterctl = (...args) => ['clusterctl', ...args.map(String).map(shellWord)].join(' ');

/** Such as `shop (3f9a1c2e)`; empty without an identity. @param {Api.ClusterIdentity | undefined} cluster */
export function clusterLabel(cluster) {
  const id = cluster?.id.slice(0, 8) ?? '';
  return cluster?.name ? `${cluster.name} (${id})` : id;
}
