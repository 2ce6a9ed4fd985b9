// SPDX-License-Identifier: Apache-2.0
/// Plans for changes, and everything needed to run, record, resume and cancel them.
///
/// Read [Changes] first, which makes the plans; then [dev.dunlin.controlplane.workflow.run.WorkflowRunner], which runs them; then
/// [dev.dunlin.controlplane.workflow.run.StepRunner], which carries out each step. [dev.dunlin.controlplane.workflow.migration.SlotMigration] migrates slots, atomically
/// ([dev.dunlin.controlplane.workflow.migration.AtomicMigration]) or key by key.
@NullMarked
package dev.dunlin.controlplane.workflow;

import org.jspecify.annotations.NullMarked;
