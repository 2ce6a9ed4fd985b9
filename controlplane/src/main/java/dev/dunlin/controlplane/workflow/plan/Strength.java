// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

/// What a plan does to `appendonly` and `appendfsync`, which decide what a lossless shard survives.
public enum Strength {
    /// [#DISK], unless the cluster is lossless already; then [#UNCHANGED].
    DEFAULT,
    /// The nodes stay as they are configured.
    UNCHANGED,
    /// `appendfsync always`: no write is lost even if all nodes lose power together.
    DISK,
    /// `appendfsync everysec`: no write is lost while one member keeps its data.
    MEMORY
}
