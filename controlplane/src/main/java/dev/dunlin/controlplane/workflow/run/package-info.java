// SPDX-License-Identifier: Apache-2.0
/// Carries out the steps of a plan. Every step can be repeated.
///
/// Read [WorkflowRunner] first, then [StepRunner].
@NullMarked
package dev.dunlin.controlplane.workflow.run;

import org.jspecify.annotations.NullMarked;
