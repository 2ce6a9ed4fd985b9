// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.ToLongFunction;

/// What the JVM reports about its garbage collections; zeros for a node in a test whose JVM lacks the module for that.
///
/// Each use checks for an empty list first, because a method reference would load a class of that module.
///
/// Thread: any. The first call loads classes, and later ones take less than a microsecond.
public final class GarbageCollections {
    private static final List<GarbageCollectorMXBean> ALL =
            ModuleLayer.boot().findModule("java.management").isPresent()
                    ? ManagementFactory.getGarbageCollectorMXBeans()
                    : List.of();

    /// ZGC and Shenandoah report their concurrent work under names of this kind.
    private static final List<GarbageCollectorMXBean> PAUSING =
            ALL.isEmpty()
                    ? ALL
                    : ALL.stream().filter(each -> !each.getName().endsWith("Cycles")).toList();

    private GarbageCollections() {}

    /// {@return the time of all collections, with the part that runs beside the program}
    public static long totalMs() {
        return ALL.isEmpty() ? 0 : sum(ALL, GarbageCollectorMXBean::getCollectionTime);
    }

    /// {@return how often collections have stopped the process}
    static long pauses() {
        return ALL.isEmpty() ? 0 : sum(PAUSING, GarbageCollectorMXBean::getCollectionCount);
    }

    /// {@return for how long}
    static long pausedMs() {
        return ALL.isEmpty() ? 0 : sum(PAUSING, GarbageCollectorMXBean::getCollectionTime);
    }

    private static long sum(
            List<GarbageCollectorMXBean> collectors, ToLongFunction<GarbageCollectorMXBean> of) {
        long sum = 0;
        for (GarbageCollectorMXBean collector : collectors) {
            sum += Math.max(0, of.applyAsLong(collector));
        }
        return sum;
    }
}
