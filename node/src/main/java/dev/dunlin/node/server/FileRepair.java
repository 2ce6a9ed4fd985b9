// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.persistence.FileHealth;
import dev.dunlin.node.resp.RespError;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster node whose files are damaged joins without data, and waits for a full sync from another node of its shard (ADR 48).
///
/// It never leads. It stops if the shard has no other copy, or if the cluster makes it the primary. Its files are unchanged then.
/// A recovery ends the wait before it promotes the node, with SETASIDE SAVE.
///
/// Thread: owned by the node's loop.
final class FileRepair {
    private static final Logger LOG = LoggerFactory.getLogger(FileRepair.class);

    /// The answer to reads, which would find no key. Clients know the prefix, and retry.
    static final RespError NO_DATA =
            RespError.of(
                    "LOADING The files of this node are damaged, and it waits for a full sync");

    private final FileHealth files;
    private final Consumer<String> refuse;
    private boolean stopped;

    /// @param refuse ends the node with this reason
    FileRepair(FileHealth files, Consumer<String> refuse) {
        this.files = files;
        this.refuse = refuse;
    }

    void viewChanged(ClusterView view) {
        if (files.damage() != null && !mayHaveOtherCopy(view)) {
            stop("its shard has no other copy of the data");
        }
    }

    private static boolean mayHaveOtherCopy(ClusterView view) {
        ShardRecord record = view.inSync().record();
        if (record != null && record.lossless()) {
            return record.members().stream()
                    .anyMatch(member -> !member.node().equals(view.myself()));
        }
        return view.me().primary() != null || ClusterOrders.hasShardPeers(view);
    }

    /// Stops the node if it has no data. {@return whether it may become a primary}
    boolean mayLead() {
        if (files.damage() != null) {
            stop("no other node of its shard has taken over");
        }
        return !stopped;
    }

    private void stop(String why) {
        if (!stopped) {
            stopped = true;
            LOG.error("the files are damaged, and {}. They are left unchanged", why);
            refuse.accept(String.valueOf(files.damage()));
        }
    }
}
