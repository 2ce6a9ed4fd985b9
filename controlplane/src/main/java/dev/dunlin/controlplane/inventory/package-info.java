// SPDX-License-Identifier: Apache-2.0
/// Every copy of the cluster's data that the nodes know of (ADR 72). `check`, `recover` and the console all decide by it.
///
/// Start at [Inventory]. [ShardCopies] has the rules that say which copy is the newest.
@NullMarked
package dev.dunlin.controlplane.inventory;

import org.jspecify.annotations.NullMarked;
