// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.stream.Stream;

/// Decides whether our shard has lost nothing but keepers, so that new ones cost no write (ADR 55).
///
/// Only a member of the in-sync set can have won a later term than ours. None has if all still follow us, and none can once the old keepers
/// have no majority without the nodes that were declared lost.
final class LostKeepers {
    private LostKeepers() {}

    /// @param held the written record of our term
    /// @param newest that one, or the change of it that we have proposed
    static boolean areTheOnlyLoss(Core core, ShardRecord held, ShardRecord newest) {
        return held.lossless()
                && newest.lossless()
                && cannotElect(core, held.keepers())
                && cannotElect(core, newest.keepers())
                && Stream.concat(held.members().stream(), newest.members().stream())
                        .filter(member -> !member.equals(core.asMember()))
                        .allMatch(member -> follows(core, member, newest));
    }

    private static boolean cannotElect(Core core, List<NodeId> keepers) {
        return 2 * keepers.stream().filter(core.lost::contains).count() >= keepers.size();
    }

    /// A member that we are dropping may know that already.
    private static boolean follows(Core core, Member member, ShardRecord newest) {
        Node node = core.table.find(member.node());
        return node != null
                && node.primary == core.myself()
                && !node.has(NodeFlags.PFAIL | NodeFlags.FAIL)
                && (node.header.isInSync || !newest.members().contains(member))
                && !core.inSync.absent().contains(member)
                && !core.inSync.outdated().contains(member);
    }
}
