// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.context;

import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.cli.base.CliException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/// Reads a follower's context again, because `context set --replace` changes its cluster id after a rebuild.
///
/// Thread: its own.
public final class ContextWatch implements Closeable {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final ContextStore store;
    private final Context started;
    private final Servers servers;
    private final String obstacle;
    private final Notices notices;
    private final Task<Boolean> task;

    /// @param started the context from which `servers` was made
    /// @param obstacle why this follower must not go on with another cluster; empty if it may
    public ContextWatch(
            ContextStore store,
            Context started,
            Servers servers,
            String obstacle,
            Notices notices) {
        this.store = store;
        this.started = started;
        this.servers = servers;
        this.obstacle = obstacle;
        this.notices = notices;
        task = new Task<>(this::run);
    }

    private boolean run() throws IOException {
        while (true) {
            Parallel.pause(PERIOD);
            try {
                compare(store.load(started.name()));
            } catch (CliException e) {
                report(
                        "cannot be read, and its earlier content stays in use: " + e.getMessage(),
                        "correct the file");
            }
        }
    }

    private void compare(Context now) {
        if (!now.clusterId().equals(servers.expectedId())) {
            String reason =
                    obstacle.isEmpty() && !started.differsOnlyInId(now)
                            ? "more than the id has changed"
                            : obstacle;
            if (!reason.isEmpty()) {
                report(
                        "stands for another cluster now, which this follower does not use, because "
                                + reason,
                        "check the follower's options, and restart it");
                return;
            }
            servers.expect(now.clusterId());
            notices.info(
                    "the context " + now.name() + " now stands for the cluster " + now.clusterId());
        }
        notices.clear(problemName());
    }

    private void report(String what, String next) {
        notices.raiseError(problemName(), "the " + problemName() + " " + what, next);
    }

    private String problemName() {
        return "context " + started.name();
    }

    @Override
    public void close() {
        task.close();
    }
}
