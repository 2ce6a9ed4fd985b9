// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

/// The node to use, after a comparison with the members of the last run.
public sealed interface Choice {
    Candidate used();

    /// Nothing suggests that the cluster is elsewhere.
    record Clear(Candidate used) implements Choice {}

    /// Two groups of nodes run under the cluster's id, each without the other.
    record Split(Candidate used, Candidate other) implements Choice {}

    /// A recovery has left only this node. But it was not a member in the last run, and none of those members leads to the cluster.
    record Unconfirmed(Candidate used) implements Choice {}
}
