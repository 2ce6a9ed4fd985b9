// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/// Schedules the next slice of long work.
///
/// A task that submits itself again with `execute` runs again in the same turn, slice after slice,
/// for as long as the event loop spends on tasks. So do the slices that another thread submits as
/// fast as they run. The event loop checks the clock after every 64 tasks only: no socket is served
/// for a second, or for several on a busy machine.
public final class NextTurn {
    private NextTurn() {}

    /// Runs `task` in the loop's next turn, after the sockets have been served once more. On the loop.
    public static void run(EventLoop loop, Runnable task) {
        // The event loop adds scheduled tasks that are due to its queue once per
        // turn, before it runs the queue.
        loop.schedule(Failures.reported(task), 0, TimeUnit.NANOSECONDS);
    }
}
