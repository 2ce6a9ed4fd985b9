// SPDX-License-Identifier: Apache-2.0
/// Decides from a history alone whether a promise was kept.
///
/// [Journals] finds the operations that were lost, and [LossRules] says whether that was allowed.
/// [Linearizable] checks the operations that remain against the workload's [Model].
@NullMarked
package dev.dunlin.chaos.checker;

import org.jspecify.annotations.NullMarked;
