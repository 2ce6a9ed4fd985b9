// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports commands that fail here although they succeeded where they come from: on the primary
/// that this node follows, or when they were written to the append-only file. From then on the two
/// data sets may differ, so the operator has to know.
///
/// `propagation-error-behavior` says whether the node may go on. Texts are those of Redis.
///
/// Thread: owned by the node's loop.
public final class PropagationErrors {
    private static final Logger LOG = LoggerFactory.getLogger(PropagationErrors.class);

    /// A stream may contain thousands of such commands per second, so no more than one is logged in this time.
    private static final long LOG_MS = 1000;

    /// Where the commands come from.
    public enum Source {
        PRIMARY("replica", "master"),
        FILE("AOF-loading-client", "server");

        private final String reader;
        private final String writer;

        Source(String reader, String writer) {
            this.reader = reader;
            this.writer = writer;
        }
    }

    private final Source source;
    private final Settings settings;
    private final KeyspaceStats stats;
    private long loggedMs = Long.MIN_VALUE;
    private long unlogged;
    private long reported;

    public PropagationErrors(Source source, Settings settings, KeyspaceStats stats) {
        this.source = source;
        this.settings = settings;
        this.stats = stats;
    }

    /// Reports a command that has failed.
    ///
    /// @param command null when this node does not know the command
    /// @throws Invariant.Broken when the node must not go on with a data set that may be wrong
    public void report(RespError error, @Nullable Command command, long timeMs) {
        reported++;
        stats.unexpectedErrorReplies++;
        String name = command == null ? "<unknown>" : command.name();
        if (loggedMs == Long.MIN_VALUE || Math.abs(timeMs - loggedMs) >= LOG_MS) {
            LOG.error(
                    "== CRITICAL == This {} is sending an error to its {}: '{}' after processing"
                            + " the command '{}' not_logged_before={}",
                    source.reader,
                    source.writer,
                    error.forLog(),
                    name,
                    unlogged);
            loggedMs = timeMs;
            unlogged = 0;
        } else {
            unlogged++;
        }
        if (panics()) {
            throw Invariant.broken(
                    "This %s panicked sending an error to its %s after processing the command '%s'"
                            .formatted(source.reader, source.writer, name));
        }
    }

    /// {@return how many commands have failed}
    public long reported() {
        return reported;
    }

    /// As in Redis, a replica that clients may write to goes on: its data set differs anyway.
    private boolean panics() {
        return switch (settings.get(Directives.PROPAGATION_ERROR_BEHAVIOR)) {
            case "panic" -> source == Source.FILE || settings.get(Directives.REPLICA_READ_ONLY);
            case "panic-on-replicas" ->
                    source == Source.PRIMARY && settings.get(Directives.REPLICA_READ_ONLY);
            default -> false;
        };
    }
}
