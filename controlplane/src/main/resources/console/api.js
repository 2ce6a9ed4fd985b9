// SPDX-License-Identifier: Apache-2.0
// Calls the control plane's JSON API.

/** A stream sends an empty line every 5 s, so a longer silence means that the connection is lost. */
const SILENCE_MS = 16_000;
const CALL_MS = 30_000;
/** What a reverse proxy answers in place of a control plane that it cannot reach. */
const GATEWAY_STATUSES = [502, 503, 504];

export class ApiError extends Error {
  /** @param {Api.ErrorDetail} detail */
  constructor(detail) {
    super(detail.text);
    this.detail = detail;
  }
}

/** Its cause has gone as soon as the control plane answers again. */
export class NoAnswer extends Error {
  constructor() {
    super('The control plane does not answer.');
  }
}

const noAnswer = () => Promise.reject(new NoAnswer());

/** The token stays in this tab. It is not a cookie, so no other site can make the browser send it. @param {string} token */
export function setToken(token) {
  if (token) sessionStorage.setItem('token', token);
  else sessionStorage.removeItem('token');
}

export const token = () => sessionStorage.getItem('token');

/** @param {string} method @param {object} request @param {AbortSignal} signal */
async function post(method, request, signal) {
  const headers = { 'content-type': 'application/json', ...(token() ? { authorization: `Bearer ${token()}` } : {}) };
  const response = await fetch(`api/v1/${method}`, { method: 'POST', headers, body: JSON.stringify(request), signal }).catch(noAnswer);
  if (response.ok) return response;
  const body = await response.json().catch(() => ({}));
  if (!body.error && GATEWAY_STATUSES.includes(response.status)) throw new NoAnswer();
  throw new ApiError(body.error ?? { code: 'HTTP', text: `The request failed with HTTP status ${response.status}.` });
}

/** @template {keyof Api.Replies} M @param {M} method @param {AbortSignal[]} signals end the call @returns {Promise<Api.Replies[M]>} */
export async function call(method, request = {}, ...signals) {
  return (await post(method, request, AbortSignal.any([AbortSignal.timeout(CALL_MS), ...signals]))).json().catch(noAnswer);
}

/**
 * Resolves when the stream has ended.
 * @template {keyof Api.Replies} M
 * @param {M} method @param {object} request @param {AbortSignal} signal @param {(message: Api.Replies[M]) => void} onMessage
 * @param {() => void} [onAlive] called whenever whole lines have arrived, also the empty line of a quiet stream
 */
export async function stream(method, request, signal, onMessage, onAlive) {
  const silent = new AbortController();
  /** @template T @param {Promise<T>} arrival */
  const unlessSilent = (arrival) => {
    const timer = setTimeout(() => silent.abort(), SILENCE_MS);
    return arrival.finally(() => clearTimeout(timer));
  };
  const response = await unlessSilent(post(method, request, AbortSignal.any([signal, silent.signal])));
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  while (reader) {
    const { done, value } = await unlessSilent(reader.read()).catch(noAnswer);
    if (done) return;
    const lines = (rest + value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const { result, error } = JSON.parse(line);
      if (error) throw new ApiError(error);
      onMessage(result);
    }
    if (rest === '') onAlive?.();
  }
}
