// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The process of an archiver, or of a standby's follower.
///
/// Thread: one owner.
final class FollowerProcess implements AutoCloseable {
    private final String name;
    private final Supplier<Tool> launcher;
    private @Nullable Tool tool;

    FollowerProcess(String name, Supplier<Tool> launcher) {
        this.name = name;
        this.launcher = launcher;
    }

    /// {@return the start of followers under load} It is over when the west is in sync, and the archive has a base.
    static Fault firstCopy(Regions regions, List<FollowerProcess> followers) {
        return Fault.alwaysEffective(
                "first-copy",
                "-",
                "the followers start",
                () -> followers.forEach(FollowerProcess::start),
                () -> {
                    Regions.awaitSync(
                            regions.west, () -> followers.forEach(FollowerProcess::requireAlive));
                    if (!Cluster.await(
                            Regions.RECOVERY_TIME_MAX,
                            Duration.ofMillis(250),
                            () -> regions.count("archive.log", "made the base backup") > 0)) {
                        throw new NotHealedException(
                                "the archive gets no base backup; see archive.log");
                    }
                });
    }

    void start() {
        tool = launcher.get();
    }

    void requireAlive() {
        if (tool != null && !tool.isAlive()) {
            throw new NotHealedException("the " + name + " has ended by itself");
        }
    }

    /// {@return a SIGKILL, whose heal starts the process again}
    Fault kill() {
        requireAlive();
        return Fault.alwaysEffective("kill-" + name, "-", "SIGKILL", this::close, this::start);
    }

    @Override
    public void close() {
        if (tool != null) {
            tool.close();
            tool = null;
        }
    }
}
