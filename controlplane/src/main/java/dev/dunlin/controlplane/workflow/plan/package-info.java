// SPDX-License-Identifier: Apache-2.0
/// Turns a request and the state of the cluster into a list of steps, or refuses it.
///
/// Read [Step] first, then [Plan] and [Failover].
@NullMarked
package dev.dunlin.controlplane.workflow.plan;

import org.jspecify.annotations.NullMarked;
