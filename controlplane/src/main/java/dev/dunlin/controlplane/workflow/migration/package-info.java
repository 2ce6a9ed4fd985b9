// SPDX-License-Identifier: Apache-2.0
/// The step that migrates slots, and the limits of its speed.
///
/// Read [SlotMigration] first, then [AtomicMigration], [KeyByKeyMigration] and [MigrationRateLimit].
@NullMarked
package dev.dunlin.controlplane.workflow.migration;

import org.jspecify.annotations.NullMarked;
