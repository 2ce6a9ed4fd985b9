// SPDX-License-Identifier: Apache-2.0
/// Who may take how much of the disk of `dir` (ADR 96).
///
/// Each writer of a spill or a copy gets a [DiskClaim] from the node's [DiskBudget]. [DiskRules] has the limits.
@NullMarked
package dev.dunlin.node.disk;

import org.jspecify.annotations.NullMarked;
