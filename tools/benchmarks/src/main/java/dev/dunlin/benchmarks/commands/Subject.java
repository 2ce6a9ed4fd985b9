// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.WorkClock;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A running server whose CPU time is measured, with its data.
///
/// Thread: one.
final class Subject implements Closeable {
    /// Dunlin always checks restored data, so the peers must too. Some data sets turn active expiry off with DEBUG.
    static final Map<String, String> DIRECTIVES =
            Map.of(
                    "sanitize-dump-payload", "yes",
                    "enable-debug-command", "yes",
                    "repl-diskless-sync-delay", "0");

    /// What the measured server is.
    enum Role {
        STANDALONE,
        CLUSTER_MEMBER,
        REPLICA
    }

    private final ServerProcess primary;
    private final @Nullable ServerProcess replica;
    private final WorkClock clock;
    private final WorkClock primaryClock;
    private final LoadedData data;

    private Subject(ServerProcess primary, @Nullable ServerProcess replica, long seed)
            throws IOException {
        this.primary = primary;
        this.replica = replica;
        clock = new WorkClock(measured().pid());
        primaryClock = new WorkClock(primary.pid());
        data = new LoadedData(primary, seed);
    }

    static Subject start(ServerSpec spec, Role role, Pinning pinning, long seed)
            throws IOException, InterruptedException {
        ServerProcess primary =
                role == Role.CLUSTER_MEMBER
                        ? ServerProcess.startMember(spec, pinning)
                        : ServerProcess.start(spec, pinning, DIRECTIVES);
        ServerProcess replica = null;
        try {
            if (role == Role.REPLICA) {
                primary.control()
                        .ask("CONFIG", "SET", "client-output-buffer-limit", "replica 0 0 0");
                replica = ServerProcess.start(spec, pinning, DIRECTIVES);
                replica.follow(primary);
                replica.awaitWarm();
            }
            primary.awaitWarm();
            return new Subject(primary, replica, seed);
        } catch (IOException | InterruptedException | RuntimeException e) {
            try (primary) {
                if (replica != null) {
                    replica.close();
                }
            }
            throw e;
        }
    }

    ServerProcess primary() {
        return primary;
    }

    /// {@return the replica if there is one, else the primary}
    ServerProcess measured() {
        return replica == null ? primary : replica;
    }

    boolean isReplica() {
        return replica != null;
    }

    LoadedData data() {
        return data;
    }

    WorkClock clock() {
        return clock;
    }

    /// {@return the rough CPU time of the replica, if there is one, and of the primary}
    long roughNanos() throws IOException {
        return clock.roughNanos() + (replica == null ? 0 : primaryClock.roughNanos());
    }

    /// Waits until the replica, if there is one, has applied all writes.
    void awaitReplica() throws IOException {
        if (replica != null) {
            // WAIT covers only what was logged before the last write of its client. PUBLISH is
            // logged, but changes no key.
            primary.control().ask("PUBLISH", "marker", "1");
            if (!primary.control().ask("WAIT", "1", "50000").equals("1")) {
                throw new IOException("the replica has not kept up");
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (primary) {
            data.closeClients();
            if (replica != null) {
                replica.close();
            }
        }
    }
}
