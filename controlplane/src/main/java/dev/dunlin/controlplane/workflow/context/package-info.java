// SPDX-License-Identifier: Apache-2.0
/// What every running step needs: calls to nodes, retries, waits and progress.
///
/// Read [StepContext] first.
@NullMarked
package dev.dunlin.controlplane.workflow.context;

import org.jspecify.annotations.NullMarked;
