// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes lines on a thread of its own. It drops the lines for which its queue has no room, and those that the output refuses. The next
/// batch that is written ends with their number.
///
/// Thread: any. The lock guards only the queue, and is never held during a write.
final class AuditWriter {
    private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);

    static final int QUEUE_BYTES_MAX = 1 << 20;

    /// A disk that hangs must not keep the node from closing.
    private static final Duration LAST_WRITE_MAX = Duration.ofSeconds(5);

    private final AuditOutput output;
    private final InstantSource clock;
    private final Thread thread;
    private final AtomicLong dropped = new AtomicLong();

    // Guarded by this.
    private StringBuilder queue = new StringBuilder();
    private boolean closed;

    // Owned by the thread.
    private long droppedInOutput;
    private boolean failing;

    AuditWriter(AuditOutput output, InstantSource clock) {
        this.output = output;
        this.clock = clock;
        // Not a virtual thread: a write that hangs would hold a carrier thread.
        thread = Thread.ofPlatform().name("audit-log").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    synchronized void offer(String line) {
        if (closed || queue.length() + line.length() > QUEUE_BYTES_MAX) {
            dropped.incrementAndGet();
        } else {
            queue.append(line);
            notifyAll();
        }
    }

    /// {@return how many lines were dropped since the start}
    long dropped() {
        return dropped.get();
    }

    private void run() {
        try {
            for (String lines = take(); !lines.isEmpty(); lines = take()) {
                write(lines);
            }
            if (dropped() > droppedInOutput) {
                write("");
            }
        } catch (InterruptedException e) {
            LOG.error("audit log stopped reason=interrupted");
        }
    }

    /// {@return the lines that wait; empty once the writer is closed and has none}
    private synchronized String take() throws InterruptedException {
        while (queue.isEmpty() && !closed) {
            wait();
        }
        String lines = queue.toString();
        queue = new StringBuilder();
        return lines;
    }

    private void write(String lines) {
        long droppedNow = dropped();
        String gap =
                droppedNow == droppedInOutput
                        ? ""
                        : new AuditRecord("dropped")
                                .number("count", droppedNow - droppedInOutput)
                                .line(clock.instant());
        try {
            // A write that has failed may have left half a line.
            output.append(((failing ? "\n" : "") + lines + gap).getBytes(US_ASCII));
            droppedInOutput = droppedNow;
            if (failing) {
                LOG.info("audit log is written again");
            }
            failing = false;
        } catch (IOException e) {
            dropped.addAndGet(lines.lines().count());
            if (!failing) {
                LOG.warn("audit log cannot be written reason=\"{}\"", e.getMessage());
            }
            failing = true;
        }
    }

    /// Waits for a limited time until the queue is written.
    void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            if (!thread.join(LAST_WRITE_MAX)) {
                LOG.warn("audit log is not complete reason=\"the last write timed out\"");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
