// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.observe.GarbageCollections;
import dev.dunlin.node.observe.ProcessStats;
import io.netty.buffer.PooledByteBufAllocator;

/// The metrics of the process, which are the same for all of its nodes.
///
/// Thread: stateless.
final class ProcessMetrics {
    private ProcessMetrics() {}

    // spotless:off
    static void write(Metrics page) {
        ProcessStats.CpuTime cpu = ProcessStats.processCpu();
        page.counter("redis_cpu_sys_seconds_total", cpu.system(), "System CPU time of the process.");
        page.counter("redis_cpu_user_seconds_total", cpu.user(), "User CPU time of the process.");
        page.gauge("process_open_fds", ProcessStats.fileDescriptorsOpen(), "Open file descriptors.");
        page.gauge("process_max_fds", ProcessStats.fileDescriptorsMax(), "The limit of open file descriptors.");
        page.gauge("dunlin_heap_used_bytes", HeapBudget.usedBytes(), "Java heap in use, garbage included.");
        page.gauge("dunlin_heap_max_bytes", HeapBudget.maxBytes(), "The limit of the Java heap.");
        page.gauge("dunlin_buffer_pool_bytes", PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory(),
                "Memory that was taken from the system for buffers.");
        page.counter("dunlin_gc_seconds_total", GarbageCollections.totalMs() / 1e3, "Time spent collecting garbage.");
    }
    // spotless:on
}
