// SPDX-License-Identifier: Apache-2.0
/// What a subcommand works with: the connection, the approval of a plan, and the progress of a workflow.
///
/// Read [Session] first, then [ChangeFlow] and [WorkflowWatcher].
@NullMarked
package dev.dunlin.cli.command.session;

import org.jspecify.annotations.NullMarked;
