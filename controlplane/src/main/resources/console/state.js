// SPDX-License-Identifier: Apache-2.0
// What all pages share, and the means to keep it current.
import { ApiError, call, NoAnswer, stream } from './api.js';

const ROLES = ['none', 'viewer', 'operator', 'admin'];
const SAMPLES_MAX = 900;
const RECONNECT_MS = 2000;
/** A token's role can change while its stream stays open. */
const SESSION_MS = 4000;
/** Polls with at most this pause count as live. No poll waits longer after a call that got no answer. */
const LIVE_PAUSE_MS = 5000;

export const state = {
  session: /** @type {Api.ConsoleSession | undefined} */ (undefined),
  /** The last status that any node gave, and its time. */
  status: /** @type {Api.ClusterStatus | undefined} */ (undefined),
  statusMs: 0,
  /** The same time by the browser's clock, which may differ from the control plane's. */
  statusLocalMs: 0,
  /** How often the control plane was reached anew, and how often the condition of the cluster has changed. */
  connections: 0,
  conditions: 0,
  samples: /** @type {Api.MetricSample[]} */ ([]),
  link: /** @type {'connecting' | 'live' | 'no-nodes' | 'lost'} */ ('connecting'),
};

/** It has the events `redraw`, and `renew` when results and errors may no longer be true. */
export const changes = new EventTarget();
/** When each error happened. @type {WeakMap<Error, Stamp>} */
export const errorStamps = new WeakMap();
/** The live polls that are running. @type {Set<Loaded<unknown>>} */
const livePolls = new Set();
let redrawing = false;

/** Asks for one update of the page, however often it is called before the next frame. */
export function redraw() {
  if (redrawing) return;
  redrawing = true;
  requestAnimationFrame(() => {
    redrawing = false;
    changes.dispatchEvent(new Event('redraw'));
  });
}

/** @param {Role} role */
export const may = (role) => ROLES.indexOf(state.session?.role ?? 'none') >= ROLES.indexOf(role);

/** @returns {Stamp} */
const stamp = () => ({ localMs: Date.now(), connections: state.connections, conditions: state.conditions });

/** Notes that a source is current, and that its error is over. @param {Loaded<unknown>} source */
export function confirmCurrent(source) {
  source.stamp = stamp();
  source.error = undefined;
}

/** The time of the oldest result among the page's live polls. */
export const oldestPollMs = () => Math.min(...[...livePolls].map((source) => source.stamp?.localMs ?? Infinity));

/**
 * Runs `work` and keeps its result or its error, with the time. The previous value stays until there is a new one.
 * @template T @param {Loaded<T>} into @param {() => Promise<T>} work
 */
export async function load(into, work) {
  // A result may not show a change that happened while it was on its way.
  const { conditions } = state;
  try {
    into.value = await work();
    into.error = undefined;
    into.stamp = { ...stamp(), conditions };
  } catch (error) {
    into.error = error instanceof Error ? error : new Error(String(error));
    errorStamps.set(into.error, stamp());
  }
  redraw();
}

/** Resolves after `ms`, or earlier when results must be renewed. @param {number} ms */
function pause(ms) {
  const over = new AbortController();
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
    changes.addEventListener('renew', resolve, { signal: over.signal });
  }).finally(() => over.abort());
}

/**
 * Repeats `work` with a pause until `signal` is aborted. A new connection or a change of the cluster's condition ends the pause.
 * @template T @param {AbortSignal} signal @param {number} pauseMs @param {() => Promise<T>} work
 */
export function poll(signal, pauseMs, work) {
  /** @type {Loaded<T>} */
  const loaded = {};
  let due = false;
  const renew = () => {
    due = true;
    if (loaded.error instanceof NoAnswer) loaded.error = undefined;
  };
  changes.addEventListener('renew', renew, { signal });
  if (pauseMs <= LIVE_PAUSE_MS) livePolls.add(loaded);
  signal.addEventListener('abort', () => livePolls.delete(loaded));
  void (async () => {
    while (!signal.aborted) {
      due = false;
      // A hidden tab costs the nodes nothing.
      if (!document.hidden) await load(loaded, work);
      if (document.hidden) await pause(500);
      else if (!due) await pause(loaded.error instanceof NoAnswer ? Math.min(pauseMs, LIVE_PAUSE_MS) : pauseMs);
    }
  })();
  return loaded;
}

/**
 * A signal that is also aborted when the tab is hidden. Browsers allow six connections to a host, so hidden tabs must not hold streams.
 * @param {AbortSignal} signal
 */
export function whileVisible(signal) {
  const hidden = new AbortController();
  document.addEventListener('visibilitychange', () => hidden.abort(), { once: true, signal });
  return AbortSignal.any([signal, hidden.signal]);
}

/** Slot owners are left out, because a migration changes them all the time. */
function condition() {
  const { healthy, slotsOk, nodes = [], running = [] } = state.status ?? {};
  return JSON.stringify([healthy, slotsOk, nodes.map(({ id, role, health }) => [id, role, health]).sort(), running.map(({ id }) => id)]);
}

/** @param {Api.ConsoleUpdate} update @param {boolean} isFirst whether it is the first of its connection */
function onUpdate(update, isFirst) {
  const before = state.status && condition();
  const wasConnecting = state.link === 'connecting';
  const hadNoNodes = state.link === 'no-nodes';
  const firstNewMs = Number(update.samples[0]?.timeMs ?? Infinity);
  state.samples = [...state.samples.filter((sample) => Number(sample.timeMs) < firstNewMs), ...update.samples].slice(-SAMPLES_MAX);
  state.link = update.status ? 'live' : 'no-nodes';
  const answered = update.lastAnswered ?? update;
  if (answered.status) {
    state.status = answered.status;
    state.statusMs = Number(answered.timeMs);
    state.statusLocalMs = Date.now() - (Number(update.timeMs) - state.statusMs);
  }
  const changed = !!before && (before !== condition() || hadNoNodes === !!update.status);
  if (changed) state.conditions++;
  if (isFirst) state.connections++;
  if (changed || (isFirst && !wasConnecting)) changes.dispatchEvent(new Event('renew'));
  redraw();
}

/** Follows the cluster until `signal` is aborted or the caller has to sign in. @param {AbortController} connection */
export async function connect(connection) {
  while (!connection.signal.aborted) {
    if (!document.hidden) await follow(connection);
    redraw();
    await pause(document.hidden ? 500 : RECONNECT_MS);
  }
}

/** The results of another role may show more or less, so they are read again. */
async function readSession() {
  const before = state.session?.role;
  state.session = await call('ConsoleService/GetSession');
  if (before && before !== state.session.role) changes.dispatchEvent(new Event('renew'));
}

/** @param {AbortController} connection */
async function follow(connection) {
  const signal = whileVisible(connection.signal);
  let updates = 0;
  let sessionMs = performance.now();
  const onAlive = () => {
    if (performance.now() - sessionMs < SESSION_MS) return;
    sessionMs = performance.now();
    // After a failure, the next line of the stream asks again, and a lost stream is reported below.
    void load({}, readSession);
  };
  try {
    await readSession();
    if (may('viewer')) await stream('ConsoleService/Watch', {}, signal, (update) => onUpdate(update, updates++ === 0), onAlive);
    else connection.abort();
  } catch (error) {
    const signedOut = error instanceof ApiError && error.detail.code === 'UNAUTHENTICATED';
    if (!signal.aborted && !signedOut) state.link = 'lost';
  }
}
