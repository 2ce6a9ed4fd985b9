// SPDX-License-Identifier: Apache-2.0
// Calls the control plane's JSON API.

/** A stream sends an empty line every 5 s, so a longer silence means that the connection is lost. */
const SILENCE_MS = 16_000;
const CALL_MS = 30_000;

export class ApiError extends Error {
  /** @param {Api.ErrorDetail} detail */
  constructor(detail) {
    super(detail.text);
    this.detail = detail;
  }
}

/** The token stays in this tab. It is not a cookie, so no other site can make the browser send it. @param {string} token */
export function setToken(token) {
  if (token) sessionStorage.setItem('token', token);
  else sessionStorage.removeItem('token');
}

export const token = () => sessionStorage.getItem('token');

/** @param {string} method @param {object} request @param {AbortSignal} signal */
async function post(method, request, signal) {
  const headers = { 'content-type': 'application/json', ...(token() ? { authorization: `Bearer ${token()}` } : {}) };
  const response = await fetch(`api/v1/${method}`, { method: 'POST', headers, body: JSON.stringify(request), signal }).catch(() => {
    throw new Error('The control plane does not answer.');
  });
  if (response.ok) return response;
  const body = await response.json().catch(() => ({}));
  throw new ApiError(body.error ?? { code: 'HTTP', text: `The request failed with HTTP status ${response.status}.` });
}

/** @template {keyof Api.Replies} M @param {M} method @returns {Promise<Api.Replies[M]>} */
export async function call(method, request = {}) {
  return (await post(method, request, AbortSignal.timeout(CALL_MS))).json();
}

/**
 * Resolves when the stream has ended.
 * @template {keyof Api.Replies} M
 * @param {M} method @param {object} request @param {AbortSignal} signal @param {(message: Api.Replies[M]) => void} onMessage
 */
export async function stream(method, request, signal, onMessage) {
  const silent = new AbortController();
  const response = await post(method, request, AbortSignal.any([signal, silent.signal]));
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  while (reader) {
    const timer = setTimeout(() => silent.abort(new Error('The control plane does not answer.')), SILENCE_MS);
    const { done, value } = await reader.read().finally(() => clearTimeout(timer));
    if (done) return;
    const lines = (rest + value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const { result, error } = JSON.parse(line);
      if (error) throw new ApiError(error);
      onMessage(result);
    }
  }
}
