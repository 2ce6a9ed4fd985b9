// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.util.List;
import java.util.concurrent.Semaphore;

/// Keeps test classes from starving each other. Most system tests wait for half of their time, so two cores can run three of them.
/// A busy class needs more than one core, so no third class runs beside two of those.
///
/// Thread: any.
final class CpuShares {
    private static final int USUAL = 2;
    private static final int BUSY = 3;

    private final List<String> busy;
    private final Semaphore free;

    /// There are shares for a class in each JVM, and for one busy class per two cores among them.
    ///
    /// @param busy the simple names of the busy classes
    CpuShares(List<String> busy, int jvms, int cores) {
        this.busy = busy;
        free = new Semaphore(jvms * USUAL + Math.ceilDiv(cores, 2) * (BUSY - USUAL), true);
    }

    /// Waits until this class may start.
    void acquire(String name) {
        free.acquireUninterruptibly(sharesOf(name));
    }

    void release(String name) {
        free.release(sharesOf(name));
    }

    private int sharesOf(String name) {
        return busy.contains(ClassQueue.simpleName(name)) ? BUSY : USUAL;
    }
}
