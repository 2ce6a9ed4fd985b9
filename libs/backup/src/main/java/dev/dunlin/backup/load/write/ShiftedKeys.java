// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Finds out whether an import that was killed, or still runs, has left keys with a [DeferredExpiry] in a target.
///
/// Thread: the caller's.
public final class ShiftedKeys implements Target.KeyVisitor {
    /// One shifted key among a hundred raises the mean TTL above this.
    private static final Duration MEAN_TTL_MAX = Duration.ofDays(3650);

    /// So many commands are sent before their replies are read.
    private static final int PIPELINE = 1024;

    private final Link link;
    private int selected;
    private int unread;
    private boolean found;

    private ShiftedKeys(Link link) {
        this.link = link;
    }

    /// {@return a primary that has such keys} It reads each TTL of a target in which imports shift them. In other targets, only a
    /// user with fewer rights can have done that, so those are read only if their mean TTL suggests it.
    public static Optional<Shard> find(Target target) throws IOException {
        for (Shard shard : target.shards()) {
            ServerInfo info = target.servers().info(shard);
            boolean possible =
                    target.appliesLogs()
                            ? Info.ofDatabases(info.fields(), "avg_ttl")
                                    .anyMatch(ttlMs -> ttlMs > MEAN_TTL_MAX.toMillis())
                            : Info.ofDatabases(info.fields(), "expires").anyMatch(keys -> keys > 0);
            if (possible && hasAny(target, shard)) {
                return Optional.of(shard);
            }
        }
        return Optional.empty();
    }

    private static boolean hasAny(Target target, Shard shard) throws IOException {
        try (Link link = target.connect(shard)) {
            var search = new ShiftedKeys(link);
            target.forEachKey(shard, search);
            search.readReplies();
            return search.found;
        }
    }

    @Override
    public void visit(int database, byte[] key) throws IOException {
        if (database != selected) {
            readReplies();
            link.call("SELECT", database);
            selected = database;
        }
        link.send(ValueCommands.words("PTTL", key));
        if (++unread == PIPELINE) {
            readReplies();
        }
    }

    /// A key that has migrated meanwhile is refused, and does not count.
    private void readReplies() throws IOException {
        link.flush();
        for (; unread > 0; unread--) {
            String ttlMs = link.reply().toString();
            found |=
                    ttlMs.matches("\\d{1,18}")
                            && DeferredExpiry.isShifted(
                                    System.currentTimeMillis() + Long.parseLong(ttlMs));
        }
    }
}
