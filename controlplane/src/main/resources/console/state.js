// SPDX-License-Identifier: Apache-2.0
// What all pages share, and the means to keep it current.
import { ApiError, call, stream } from './api.js';

const ROLES = ['none', 'viewer', 'operator', 'admin'];
const SAMPLES_MAX = 900;
const RECONNECT_MS = 2000;

export const state = {
  session: /** @type {Api.ConsoleSession | undefined} */ (undefined),
  /** The last status that any node gave, and its time. */
  status: /** @type {Api.ClusterStatus | undefined} */ (undefined),
  statusMs: 0,
  samples: /** @type {Api.MetricSample[]} */ ([]),
  link: /** @type {'connecting' | 'live' | 'no-nodes' | 'lost'} */ ('connecting'),
};

export const changes = new EventTarget();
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

/**
 * Runs `work` and keeps its result or its error. The previous value stays until there is a new one.
 * @template T @param {Loaded<T>} into @param {() => Promise<T>} work
 */
export async function load(into, work) {
  try {
    into.value = await work();
    into.error = undefined;
  } catch (error) {
    into.error = error instanceof Error ? error : new Error(String(error));
  }
  redraw();
}

/**
 * Repeats `work` with a pause until `signal` is aborted.
 * @template T @param {AbortSignal} signal @param {number} pauseMs @param {() => Promise<T>} work
 */
export function poll(signal, pauseMs, work) {
  /** @type {Loaded<T>} */
  const loaded = {};
  void (async () => {
    while (!signal.aborted) {
      // A hidden tab costs the nodes nothing.
      if (!document.hidden) await load(loaded, work);
      await new Promise((resolve) => setTimeout(resolve, document.hidden ? 500 : pauseMs));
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

/** @param {Api.ConsoleUpdate} update */
function onUpdate(update) {
  const firstNewMs = Number(update.samples[0]?.timeMs ?? Infinity);
  state.samples = [...state.samples.filter((sample) => Number(sample.timeMs) < firstNewMs), ...update.samples].slice(-SAMPLES_MAX);
  state.link = update.status ? 'live' : 'no-nodes';
  const answered = update.lastAnswered ?? update;
  if (answered.status) {
    state.status = answered.status;
    state.statusMs = Number(answered.timeMs);
  }
  redraw();
}

/** Follows the cluster until `signal` is aborted or the caller has to sign in. @param {AbortController} connection */
export function connect(connection) {
  poll(connection.signal, RECONNECT_MS, async () => {
    const signal = whileVisible(connection.signal);
    try {
      state.session = await call('ConsoleService/GetSession');
      if (may('viewer')) await stream('ConsoleService/Watch', {}, signal, onUpdate);
      else connection.abort();
    } catch (error) {
      const signedOut = error instanceof ApiError && error.detail.code === 'UNAUTHENTICATED';
      if (!signal.aborted && !signedOut) state.link = 'lost';
    }
  });
}
