// SPDX-License-Identifier: Apache-2.0
/// Disaster drills in which each node has its own fate, and backups and an archive compete with the survivors.
///
/// [UntidyPlan] draws one, [UntidyDrill] plays it, and [UntidyRules] judges it.
@NullMarked
package dev.dunlin.chaos.untidy;

import org.jspecify.annotations.NullMarked;
