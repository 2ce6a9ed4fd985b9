// SPDX-License-Identifier: Apache-2.0
// Adds the options that take a clusterctl command to this cluster. Without them, a pasted command would go to the default local cluster.
// Route.java does the same for the advice that clusterctl prints.
import { shellWord } from './format.js';

/** A word of a shell line, with its quotes. */
const WORD = /(?:'[^']*'|\\.|[^\s'\\])+/g;
const NEEDS_NO_MORE = /^(--(dir|server|seed|context)(=|$)|--help$)/;
const WITHOUT_CLUSTER = ['completion', 'context', 'create', 'history', 'version'];
const ONLY_LOCAL = ['up', 'down'];
const ONLY_WITH_NODES = ['archive', 'backup', 'compare', 'import', 'rehearse', 'restore', 'set-aside', 'standby'];
/** A command with it fails until the operator has filled it in. */
const SOME_ADDRESS = 'HOST:PORT';

/** @typedef {Pick<Api.ConsoleSession, 'localDirectory' | 'server' | 'tls'> & {seeds: string[]}} Route */

/** @param {string} name that of the command @param {Route} route */
function optionsFor(name, { localDirectory, server, tls, seeds }) {
  if (localDirectory) return ['--dir', localDirectory];
  if (!server) return [];
  if (ONLY_LOCAL.includes(name)) return ['--dir', 'DIR'];
  if (ONLY_WITH_NODES.includes(name)) return ['--seed', seeds.join(',') || SOME_ADDRESS];
  return ['--server', server, ...(tls ? ['--tls'] : [])];
}

/** A line of another program, or one that names a cluster, stays as it is. @param {string} line @param {Route} route */
export function withRoute(line, route) {
  /** @type {string[]} */
  const words = line.match(WORD) ?? [];
  const [program, name = '', ...rest] = words;
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const isComplete = WITHOUT_CLUSTER.includes(name) || words.slice(0, end).some((word) => NEEDS_NO_MORE.test(word));
  if (program !== 'clusterctl' || isComplete) return line;
  const options = optionsFor(name, route);
  // Without an address, it would start a node of a local cluster.
  const lacksNode = name === 'add-node' && options[0] === '--server' && (rest[0] ?? '-').startsWith('-');
  return words.toSpliced(end, 0, ...(lacksNode ? [SOME_ADDRESS] : []), ...options.map(shellWord)).join(' ');
}

/** Matches the text of an encoded advice, with a group for each part. AdviceCodec.java describes the form. @param {string} encoded */
function partsOf(encoded) {
  const parts = encoded.split('/').map((part) => {
    const [kind, ...words] = part.split(':').map((word) => decodeURIComponent(word.replaceAll('+', ' ')));
    return kind === 'text' || kind === 'relayed' ? { text: words.join('') } : { name: words[0] };
  });
  const groups = parts.map(({ text, name = '' }) =>
    text === undefined ? `(clusterctl ${RegExp.escape(name)}.*?)` : `(${RegExp.escape(text)})`,
  );
  return { pattern: new RegExp(`^${groups.join('')}$`), isCommand: parts.map(({ text }) => text === undefined) };
}

/**
 * Changes only what the control plane has marked as a command, so that a key or a name stays as it is.
 * @param {string} text @param {string[]} advice the field of the message that has the text @param {Route} route
 */
export function sentenceWithRoute(text, advice, route) {
  for (const { pattern, isCommand } of text.includes('clusterctl') ? advice.map(partsOf) : []) {
    const parts = pattern.exec(text)?.slice(1);
    if (parts) return parts.map((part, index) => (isCommand[index] ? withRoute(part, route) : part)).join('');
  }
  return text;
}
