// SPDX-License-Identifier: Apache-2.0
// The plan that is being reviewed. It is not part of the URL, so that no link can prepare a change.
import { call } from './api.js';
import { load, redraw } from './state.js';

export const review = {
  current: /** @type {{change: Change, plan: Loaded<Api.Plan>, check: Loaded<Api.RunCheckResponse>} | undefined} */ (undefined),
};

/** Plans a change and shows the plan. Nothing is changed yet. @param {Change} change */
export function openPlan(change) {
  review.current = { change, plan: {}, check: {} };
  if (change.propose) void load(review.current.plan, change.propose);
  // A recovery that is refused has no plan, but the operator must see the copies then too.
  if (change.args[0] === 'recover') void load(review.current.check, () => call('CheckService/Run', {}));
  location.hash = '#/plans';
  redraw();
}

/**
 * Plans the change of a form, and leaves its page only with a plan. So after a refusal, the form still has the typed text.
 * @param {Change} change @param {Loaded<Api.Plan>} attempt gets the refusal @param {AbortSignal} signal that of the page
 */
export async function submitPlan(change, attempt, signal) {
  if (change.propose) await load(attempt, change.propose);
  if (attempt.error || signal.aborted) return;
  review.current = { change, plan: attempt, check: {} };
  location.hash = '#/plans';
}
