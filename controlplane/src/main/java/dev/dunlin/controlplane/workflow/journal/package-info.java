// SPDX-License-Identifier: Apache-2.0
/// The record of each workflow on disk, so that it can continue after a restart.
///
/// Read [WorkflowStore] first, then [Workflow].
@NullMarked
package dev.dunlin.controlplane.workflow.journal;

import org.jspecify.annotations.NullMarked;
