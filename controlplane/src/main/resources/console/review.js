// SPDX-License-Identifier: Apache-2.0
// The plan that is being reviewed. It is not part of the URL, so that no link can prepare a change.
import { load, redraw } from './state.js';

export const review = { current: /** @type {{change: Change, plan: Loaded<Api.Plan>} | undefined} */ (undefined) };

/** Plans a change and shows the plan. Nothing is changed yet. @param {Change} change */
export function openPlan(change) {
  review.current = { change, plan: {} };
  void load(review.current.plan, change.propose);
  location.hash = '#/plans';
  redraw();
}
