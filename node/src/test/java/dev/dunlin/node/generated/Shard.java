// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.server.NodeAccess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import java.util.List;

/// A primary with an append-only file, and its replica.
final class Shard {
    /// The limits keep values small, whatever the numbers in commands are.
    static final int ARGUMENT_BYTES_MAX = 1 << 20;

    private static final int MEMORY_BYTES_MAX = 4 << 20;
    private static final int VALUE_BYTES_MAX = 16 << 20;

    final Server primary;
    final Server replica;
    private long fullSyncs = 1;

    Shard(Server primary, Server replica) {
        this.primary = primary;
        this.replica = replica;
    }

    void limit() {
        primary.admin.require(
                "CONFIG SET maxmemory "
                        + MEMORY_BYTES_MAX
                        + " proto-max-bulk-len "
                        + ARGUMENT_BYTES_MAX);
    }

    /// Lets the primary accept any value, and evict nothing.
    void liftLimits() {
        primary.admin.require("CONFIG SET maxmemory 0 proto-max-bulk-len 512mb");
    }

    /// One command can grow a filter or a document far beyond `maxmemory`. Each comparison would then take seconds,
    /// and several copies of the value in the test's heap.
    void deleteHugeValues() {
        if (primary.onLoop(ctx -> ctx.keyspace().usedBytes()) <= VALUE_BYTES_MAX) {
            return;
        }
        for (int database = 0; database < Server.DATABASES; database++) {
            for (String key : Contents.select(primary, database, "*")) {
                Reply bytes = primary.admin.call(List.of("MEMORY", "USAGE", key));
                if (bytes.type() == ':' && bytes.integer() > VALUE_BYTES_MAX) {
                    primary.admin.require("DEL {}", key);
                }
            }
        }
    }

    /// Makes the replica of a standalone node copy all data again.
    void beginFullSync() {
        awaitReplica();
        replica.admin.require("REPLICAOF NO ONE");
        replica.admin.require("FLUSHALL");
        replica.admin.require("REPLICAOF 127.0.0.1 " + primary.node.port());
        fullSyncs++;
    }

    /// Waits until the replica has applied all writes. It must not have needed a full sync for that.
    void awaitReplica() {
        long offset = primary.number("replication", "master_repl_offset");
        Await.until(
                "the replica has caught up",
                () -> {
                    String info = replica.admin.require("INFO replication").string();
                    return info.contains("master_link_status:up")
                            && Long.parseLong(InfoField.value(info, "slave_repl_offset")) >= offset;
                });
        Violation.Kind.REPLICA.unless(
                primary.number("stats", "sync_full") == fullSyncs, () -> "it needed a full sync");
        Violation.Kind.REPLICA.unless(
                replica.number("stats", "unexpected_error_replies") == 0,
                () -> "a write failed there");
    }

    /// Waits until the primary writes no snapshot.
    void awaitIdle() {
        awaitReplica();
        Await.until(
                "saves have ended",
                () -> {
                    String info = primary.admin.require("INFO persistence").string();
                    return !info.contains("_in_progress:1")
                            && !info.contains("_scheduled:1")
                            && !NodeAccess.hasSnapshot(primary.node);
                });
    }
}
