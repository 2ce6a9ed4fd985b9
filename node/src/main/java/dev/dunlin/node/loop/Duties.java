// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic tasks of a node. A task that fails does not block the others, and is retried.
///
/// A node that cannot do one of its duties any more would look healthy while it no longer saves, expires or replicates. So it ends after
/// a while, and a replica takes over.
///
/// Thread: owned by the node's loop.
public final class Duties {
    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);

    /// How often in a row a duty may fail: for ten seconds, if it is done at each tick.
    static final int FAILURES_MAX = 10_000 / NodeLoop.TICK_MS;

    private static final class Duty {
        final String name;
        final Runnable work;
        int failures;

        Duty(String name, Runnable work) {
            this.name = name;
            this.work = work;
        }
    }

    private final List<Duty> all = new ArrayList<>();

    /// Adds a duty, which is done after those that were added before.
    ///
    /// @param name what it is called in the log
    public Duties add(String name, Runnable work) {
        all.add(new Duty(name, work));
        return this;
    }

    /// Does everything once.
    ///
    /// @throws Invariant.Broken when the node must end
    public void run() {
        for (Duty duty : all) {
            try {
                duty.work.run();
                duty.failures = 0;
            } catch (Invariant.Broken e) {
                throw e;
            } catch (Throwable e) {
                failed(duty, e);
            }
        }
    }

    private static void failed(Duty duty, Throwable cause) {
        duty.failures++;
        if (duty.failures == 1) {
            LOG.error("periodic task failed duty={}", duty.name, cause);
        } else if (duty.failures == FAILURES_MAX) {
            throw Invariant.broken("a periodic task keeps failing: " + duty.name, cause);
        }
    }
}
