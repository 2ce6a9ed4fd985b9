// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

/// When a slot migration slows down; see `Backoff`. 0 turns a limit off.
///
/// @param latencyRiseMs how much slower than at their best the source and the target may answer
/// @param replicaLagBytes how far their replicas may lag
public record BackoffLimits(int latencyRiseMs, long replicaLagBytes) {
    public static final BackoffLimits DEFAULT = new BackoffLimits(50, 64L << 20);
}
