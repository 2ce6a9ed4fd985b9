// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Gives every event its place in the total order and keeps it, in memory and in the history file.
///
/// The time is read under the same lock that hands out the index, so the real-time order of events is total. An
/// invocation is recorded before its first byte is sent and a completion after its reply was read: the recorded span
/// contains the true one, and a checker never sees an order that did not exist.
///
/// Thread: any.
public final class Recorder implements AutoCloseable {
    /// As many as can be checked with 1 GB of heap.
    public static final int OPERATIONS_MAX = 1_500_000;

    private final long originNs = System.nanoTime();
    private final AtomicInteger nextProcess = new AtomicInteger();
    private final String id;
    private final HistoryBuilder builder;
    private final HistoryFile file;
    private long nextIndex;

    /// A recorder that writes through to `path`.
    public Recorder(Path path, HistoryHeader header) {
        id = Long.toString(header.originEpochMs() / 100 % (36 * 36 * 36 * 36), 36);
        builder = new HistoryBuilder(header);
        try {
            file = new HistoryFile(path, header);
        } catch (IOException e) {
            throw new HarnessException("cannot create history file " + path, e);
        }
    }

    /// {@return a short name for this history's keys, so that a late request of an earlier run does not touch them}
    public String id() {
        return id;
    }

    /// {@return a process number that nobody used before}
    public int newProcess() {
        return nextProcess.getAndIncrement();
    }

    /// {@return nanoseconds since the origin of this history}
    public long nowNs() {
        return System.nanoTime() - originNs;
    }

    /// Appends a step of the fault with this number.
    public Event fault(
            Event.Kind kind, String function, String nodes, int number, @Nullable String detail) {
        String value = Integer.toString(number);
        return append(Event.NEMESIS, kind, "", function, nodes, value, "-", Event.NO_ENTRY, detail);
    }

    /// Appends something that was seen from outside.
    public void observe(
            String function, String nodes, @Nullable String value, @Nullable String detail) {
        append(
                Event.OBSERVER,
                Event.Kind.INFO,
                "",
                function,
                nodes,
                value,
                "-",
                Event.NO_ENTRY,
                detail);
    }

    /// Appends the invocation of a client's operation.
    public Event invoke(
            int process,
            String workload,
            String function,
            String key,
            String argument,
            String node) {
        return append(
                process,
                Event.Kind.INVOKE,
                workload,
                function,
                key,
                argument.isEmpty() ? null : argument,
                node,
                Event.NO_ENTRY,
                null);
    }

    /// Appends the outcome of the operation that began with `invoke`.
    public void complete(
            Event invoke,
            Event.Kind kind,
            @Nullable String result,
            int position,
            @Nullable String detail) {
        append(
                invoke.process(),
                kind,
                invoke.workload(),
                invoke.function(),
                invoke.key(),
                result,
                invoke.node(),
                position,
                detail);
    }

    /// {@return everything recorded so far}
    public synchronized History history() {
        return builder.build();
    }

    @Override
    public synchronized void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new HarnessException("cannot close the history file", e);
        }
    }

    private synchronized Event append(
            int process,
            Event.Kind kind,
            String workload,
            String function,
            String key,
            @Nullable String value,
            String node,
            int position,
            @Nullable String detail) {
        if (nextIndex == 2L * OPERATIONS_MAX) {
            throw new HarnessException(
                    "more than "
                            + OPERATIONS_MAX
                            + " operations in one history; use shorter rounds or a lower rate");
        }
        var event =
                new Event(
                        nextIndex++,
                        nowNs(),
                        process,
                        kind,
                        workload,
                        function,
                        key,
                        value,
                        node,
                        position,
                        detail);
        builder.add(event);
        try {
            file.append(event);
        } catch (IOException e) {
            throw new HarnessException("cannot write the history file", e);
        }
        return event;
    }
}
