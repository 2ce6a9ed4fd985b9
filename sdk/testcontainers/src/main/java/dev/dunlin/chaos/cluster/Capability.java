// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

/// What a target may be able to do to a cluster.
public enum Capability {
    /// End a process with SIGKILL.
    KILL,
    /// Pause a process and resume it.
    PAUSE,
    /// Start a node again with the files it left.
    RESTART,
    /// Drop packets and reset connections between nodes, one way or both.
    PARTITION,
    /// Cut off clients together with a node.
    CLIENT_GROUPS,
    /// Delay packets.
    PACKET_DELAY,
    /// Read and change the files of a node.
    FILES,
    /// Give each node a [PrivateDisk].
    DISK,
    /// Change the wall clock of a node.
    CLOCK,
    /// Create nodes after the cluster has formed.
    MEMBERSHIP,
    /// Run clusterctl and the control plane beside the harness, from where they reach the nodes.
    LOCAL_TOOLS
}
