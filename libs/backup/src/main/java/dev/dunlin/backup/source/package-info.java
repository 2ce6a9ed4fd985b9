// SPDX-License-Identifier: Apache-2.0
/// Reads a server that is in production without harming it. Scans, their followers and comparisons share this budget (ADR 107).
///
/// Read first: [ReadBudgetRules], [BudgetedLink].
@NullMarked
package dev.dunlin.backup.source;

import org.jspecify.annotations.NullMarked;
