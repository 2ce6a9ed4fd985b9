// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.IdentityRecord;
import java.util.List;

/// The sender's cluster, for a Dunlin node that the sender does not know or has just met. It is the last extension.
///
/// @param slots those that have an owner in that cluster
/// @param members up to [#MEMBERS_MAX] nodes of shards with slots, without the sender
public record ClusterSummaryExt(IdentityRecord record, SlotSet slots, List<NodeId> members)
        implements PingExtension {
    /// Two parts of one cluster have nearly all members in common, so a sample is enough.
    public static final int MEMBERS_MAX = 16;

    public ClusterSummaryExt {
        members = List.copyOf(members);
    }
}
