// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports to the [MemoryBudget] what only the kernel knows: the socket buffers, and the limit of a container that is resized.
///
/// Thread: its own, because with many connections a measurement takes milliseconds.
public final class PlatformWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlatformWatch.class);
    private static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// A pause is so many times as long as a measurement.
    private static final int PAUSE_FACTOR = 100;

    private static final int POLLS_PER_LIMIT = 20;

    private final ProcessLimit atStart;
    private final MemoryBudget budget;
    private final ControlGroups groups;
    private final SocketMemory sockets = new SocketMemory();
    private ControlGroups.Limit ofGroup;
    private long polls;

    PlatformWatch(ProcessLimit atStart, MemoryBudget budget, Path root) throws IOException {
        this.atStart = atStart;
        this.budget = budget;
        this.groups = new ControlGroups(root);
        this.ofGroup = groups.readLimit();
    }

    /// Watches for [MemoryBudget#ofProcess] until the process ends.
    public static void start(ProcessLimit limit, Path root) {
        Thread.ofPlatform()
                .name("memory-watch")
                .daemon()
                .start(() -> {
                    try (var watch = new PlatformWatch(limit, MemoryBudget.ofProcess(), root)) {
                        watch.run();
                    } catch (IOException e) {
                        LOG.warn(
                                "socket buffers are not counted, because the control group cannot be read reason=\"{}\"",
                                e.toString());
                    }
                });
    }

    private void run() {
        boolean failing = false;
        while (true) {
            long startNs = System.nanoTime();
            try {
                poll();
                failing = false;
            } catch (IOException e) {
                // For example while clients hold all file descriptors.
                if (!failing) {
                    LOG.warn(
                            "cannot read the control group, so its last values stay in use reason=\"{}\"",
                            e.toString());
                }
                failing = true;
            }
            LockSupport.parkNanos(
                    Math.clamp(
                            (System.nanoTime() - startNs) * PAUSE_FACTOR,
                            PAUSE_NS_MIN,
                            PAUSE_NS_MAX));
        }
    }

    void poll() throws IOException {
        if (polls++ % POLLS_PER_LIMIT == 0) {
            ofGroup = groups.readLimit();
            long bytes = ProcessLimit.lower(atStart.givenBytes(), ofGroup.bytes());
            if (bytes != ProcessLimit.UNKNOWN && bytes != budget.rules().limitBytes()) {
                LOG.warn(
                        "the memory limit has changed; restart the node to size its heap and buffers for it limit_bytes={}",
                        bytes);
                budget.resize(bytes);
            }
        }
        // A group with a higher limit than the node's may be shared, and count others' sockets too.
        OptionalLong counted =
                ofGroup.bytes() == budget.rules().limitBytes()
                        ? ofGroup.socketBytes()
                        : OptionalLong.empty();
        budget.socketsTake(counted.isPresent() ? counted.getAsLong() : sockets.measure());
    }

    @Override
    public void close() {
        sockets.close();
    }
}
