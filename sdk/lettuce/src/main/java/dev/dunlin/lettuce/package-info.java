// SPDX-License-Identifier: Apache-2.0
/// Lettuce clients whose writes run exactly once. [dev.dunlin.lettuce.ExactlyOnce] is the API.
///
/// A connection turns each command or whole transaction into a `Request`, and gives it to its `Sender`. Lettuce never sees the application's
/// command, but only an `Attempt` to send it. So Lettuce still routes and follows redirects, while `VerdictRules` decides what is sent again, and
/// `Lane` keeps the order.
@NullMarked
package dev.dunlin.lettuce;

import org.jspecify.annotations.NullMarked;
