// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Keeps the target's primaries from deleting expired keys while an import replays a log (ADR 58). It lasts as long as its
/// connections, so it also ends if this process is killed. Other servers need [DeferredExpiry].
///
/// Thread: the caller's.
public final class ExpiryHold implements Closeable {
    /// Lets a connection see the keys that are kept, and keeps none itself.
    public static final List<byte[]> SEE_EXPIRED = command(Long.MAX_VALUE);

    /// The source's clock decides which TTL can still be extended, and may be behind by this much.
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(10);

    private final List<Link> links = new ArrayList<>();

    private static List<byte[]> command(long sinceMs) {
        return ValueCommands.words("CHANGEFEED", "APPLY", "KEEP-EXPIRED", sinceMs);
    }

    /// {@return whether all primaries hold their keys now} If not, none does.
    public boolean take(Target target) throws IOException {
        if (!target.appliesLogs()) {
            return false;
        }
        for (Shard shard : target.shards()) {
            links.add(target.servers().connect(shard.address()));
            if (links.getLast().attempt(command(0)) instanceof Link.Refusal) {
                close();
                return false;
            }
        }
        return true;
    }

    /// Lets the nodes free older keys, because the target has all writes up to this time. A node that refuses frees them later.
    public void advance(Instant applied) throws IOException {
        for (Link link : links) {
            link.attempt(command(applied.minus(CLOCK_MARGIN).toEpochMilli()));
        }
    }

    /// Throws if a connection has ended, because keys may then have expired too early.
    public void requireUnbroken() throws IOException {
        for (Link link : links) {
            link.attempt("PING");
        }
    }

    @Override
    public void close() {
        links.forEach(Link::close);
        links.clear();
    }
}
