// SPDX-License-Identifier: Apache-2.0
/// Plans for changes, and everything needed to run, record, resume and cancel them.
///
/// Read [Changes] first, which makes the plans; then [WorkflowRunner], which runs them; then
/// [StepRunner], which carries out each step. [SlotMigration] migrates slots, atomically
/// ([AtomicMigration]) or key by key.
@NullMarked
package dev.dunlin.controlplane.workflow;

import org.jspecify.annotations.NullMarked;
