// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeAccess;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.InfoField;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// A node in this process, and a connection for checks.
final class Server implements AutoCloseable {
    static final int DATABASES = 2;

    private static final String[] DIRECTIVES = {
        "enable-debug-command yes",
        "databases " + DATABASES,
        "cluster-databases " + DATABASES,
        "activedefrag no",
        "appendfsync no",
        "auto-aof-rewrite-percentage 0",
        "repl-diskless-sync-delay 0",
        "repl-backlog-size 64kb",
        "repl-timeout 600",
        "maxmemory-clients 0",
        "maxmemory-eviction-tenacity 100",
        "busy-reply-threshold 600000",
        "cluster-node-timeout 600000",
        "cluster-allow-replica-migration no",
        "save",
        ""
    };

    final Node node;
    final Path directory;
    final Connection admin;
    final AtomicLong clockMs = new AtomicLong(Series.START_MS);
    private long emptyBytes;

    Server(Path directory, Object... directives) throws Exception {
        this.directory = Files.createDirectories(directory);
        Settings settings = TestNodes.settings(directory, DIRECTIVES, directives);
        settings.awaitsNews(false);

        node =
                TestNodes.ready(
                        Node.start(
                                settings,
                                () -> {},
                                new SystemDisk(),
                                () -> Instant.ofEpochMilli(clockMs.get())));

        admin = new Connection(node.port());
        admin.require("DEBUG SET-ACTIVE-EXPIRE 0");
        if (clustered()) {
            admin.require("READONLY");
        }
    }

    /// Takes the memory that is used now as that of an empty node.
    void measureEmpty() {
        emptyBytes = usedBytes();
    }

    void setClock(long unixMs) {
        clockMs.set(unixMs);
        // Otherwise a replica applies writes with the old time until its next tick.
        admin.require("TIME");
    }

    boolean clustered() {
        return node.services().clusterEnabled();
    }

    <T> T onLoop(Function<CommandContext, T> task) {
        return NodeAccess.onLoop(node, task);
    }

    String setting(String directive) {
        return admin.require("CONFIG GET " + directive).strings().getLast();
    }

    String info(String section, String field) {
        return InfoField.value(admin.require("INFO " + section).string(), field);
    }

    long number(String section, String field) {
        return Long.parseLong(info(section, field));
    }

    /// {@return the bytes of the data, after all that was deleted has been freed}
    long usedBytes() {
        return onLoop(ctx -> {
            while (!ctx.keyspace().reclaim(Integer.MAX_VALUE)) {
                // Nested tables are queued while their owners are freed.
            }
            return ctx.keyspace().usedBytes();
        });
    }

    /// {@return the CPU time of the loop, which does not depend on how busy the machine is}
    long cpuMs() {
        return onLoop(
                _ -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000);
    }

    long dataBytes() {
        return usedBytes() - emptyBytes;
    }

    /// A script or a replica may have dropped the reply.
    void requireNoInternalError() {
        Violation.Kind.INTERNAL_ERROR.unless(
                number("stats", "internal_errors") == 0,
                () -> "INFO counts one on " + directory.getFileName());
    }

    /// Call this after FLUSHALL.
    void requireAllFreed() {
        onLoop(ctx -> {
            // FLUSHALL keeps the receipt that a migration key by key has left.
            ctx.keyspace().receipts().clear();
            // The table of drafts stays after its first use.
            if (ctx.keyspace().drafts().size() == 0) {
                ctx.keyspace().drafts().clear();
            }
            return true;
        });
        long leakedBytes = dataBytes();
        boolean countsData =
                onLoop(ctx ->
                        ctx.keyspace().redis88Data().exists() || ctx.keyspace().keptBytes() != 0);
        Violation.Kind.LEAK.unless(
                leakedBytes == 0, () -> leakedBytes + " bytes on " + directory.getFileName());
        Violation.Kind.LEAK.unless(
                !countsData, () -> "deleted data is still counted on " + directory.getFileName());
    }

    @Override
    public void close() {
        admin.close();
        node.close();
    }
}
