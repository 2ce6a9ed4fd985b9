// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The connection on which a primary sends its log.
///
/// Thread: one reader; another thread may acknowledge.
public final class LogLink implements Closeable {
    private static final Pattern CONTINUE = Pattern.compile("CONTINUE (\\w{40})");

    private final Link link;
    private final String history;
    private final boolean ofRedis;

    LogLink(Link link, String history, boolean ofRedis) {
        this.ofRedis = ofRedis;
        this.link = link;
        this.history = history;
    }

    /// Asks for the log after a position. The link is closed if that fails.
    ///
    /// @param follower whether to read the change feed, and not as a replica
    public static LogLink resume(Link link, LogPosition from, boolean follower) throws IOException {
        try {
            boolean ofRedis = announce(link, follower);
            Matcher answer =
                    CONTINUE.matcher(
                            link.call("PSYNC", from.history(), from.offset() + 1).toString());
            if (!answer.matches()) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        link.address()
                                + " cannot continue the replication stream: it lacks writes that were copied, or its backlog is too short",
                        "raise repl-backlog-size on all nodes of the source, and start again");
            }
            return new LogLink(link, answer.group(1), ofRedis);
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    /// {@return see [#isOfRedis]}
    static boolean announce(Link link, boolean follower) throws IOException {
        link.call(
                "REPLCONF",
                "capa",
                "psync2",
                "capa",
                "dunlin-field-times",
                "capa",
                "dunlin-rdb-14",
                follower ? List.of("capa", FeedMarks.FOLLOWER) : List.of());
        // Valkey sends field TTLs only to its own version. Redis refuses the option.
        return !follower && link.attempt("REPLCONF", "version", "9.0.0") instanceof Link.Refusal;
    }

    /// {@return whether the JSON commands of the log have the rules of Redis}
    public boolean isOfRedis() {
        return ofRedis;
    }

    /// {@return the replication id of the log}
    public String history() {
        return history;
    }

    /// Passes the log to `out`, until the connection fails or is closed.
    ///
    /// @param silenceMax zero for no limit
    public void copy(BlockInput.Tap out, Duration silenceMax) throws IOException {
        link.wire().silenceMax(silenceMax);
        while (true) {
            ByteBuffer bytes = link.wire().received();
            out.accept(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            bytes.position(bytes.limit());
            Parallel.giveWay();
        }
    }

    /// Tells the server how much has been applied. It drops a replica that stays silent, and after a snapshot it sends no writes before that.
    public void acknowledge(long applied) throws IOException {
        link.send(ValueCommands.words("REPLCONF", "ACK", applied));
        link.flush();
    }

    @Override
    public void close() {
        link.close();
    }
}
