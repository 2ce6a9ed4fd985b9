// SPDX-License-Identifier: Apache-2.0
/// What the control plane keeps on disk, so that it can continue after a restart.
///
/// Read [WorkflowStore] first, then [Workflow] and [JournalCodec].
@NullMarked
package dev.dunlin.controlplane.workflow.journal;

import org.jspecify.annotations.NullMarked;
