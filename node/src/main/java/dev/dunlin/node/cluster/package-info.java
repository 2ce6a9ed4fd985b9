// SPDX-License-Identifier: Apache-2.0
/// The node's side of a Redis Cluster: which slots it serves, where it redirects clients, and how it hands its slots over when it
/// shuts down. The rules by which the nodes agree on all this are in `dev.dunlin.clusterbus`.
///
/// Read [ClusterMember] first, which connects the node to the cluster bus; then [SlotRouter], which decides for each command with
/// keys whether this node serves it; then [ShutdownFailoverRules], which chooses the replica that takes over before a shutdown.
@NullMarked
package dev.dunlin.node.cluster;

import org.jspecify.annotations.NullMarked;
