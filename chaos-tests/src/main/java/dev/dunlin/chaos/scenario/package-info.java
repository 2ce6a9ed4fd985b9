// SPDX-License-Identifier: Apache-2.0
/// Schedules of faults: [MixedFaults] plays any list of them, and each [Scenario] plays one fault with traffic that is timed to it.
@NullMarked
package dev.dunlin.chaos.scenario;

import org.jspecify.annotations.NullMarked;
