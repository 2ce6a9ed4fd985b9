// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.loop.TurnLoop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A node's loop in virtual time.
final class SimulatedLoop implements TurnLoop {
    private record Due(long atNs, long number, Runnable task) {}

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<Due> timers =
            new PriorityQueue<>(Comparator.comparingLong(Due::atNs).thenComparingLong(Due::number));
    private final Runnable pollSockets;
    private long nowNs;
    private long lastNumber;
    private boolean isInTask;

    /// The node catches what goes wrong in a connection, so that is thrown from here.
    private @Nullable Throwable failure;

    SimulatedLoop(Runnable pollSockets) {
        this.pollSockets = pollSockets;
    }

    void advance(long ms) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /// Polls the sockets, and runs the timers that are due and all tasks.
    void runTurn() {
        pollSockets.run();
        while (!timers.isEmpty() && timers.element().atNs <= nowNs) {
            tasks.add(timers.remove().task);
        }
        isInTask = true;
        while (!tasks.isEmpty() && failure == null) {
            tasks.remove().run();
        }
        isInTask = false;
        if (failure != null) {
            throw new AssertionError(failure.toString(), failure);
        }
    }

    @Override
    public long turn() {
        return 0;
    }

    @Override
    public long turnNs() {
        return nowNs;
    }

    @Override
    public long steadyMs() {
        return nowNs / 1_000_000;
    }

    @Override
    public long unixMs() {
        return steadyMs();
    }

    @Override
    public Runnable reusable(Runnable task) {
        return task;
    }

    @Override
    public void submit(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Timer timer(long delay, TimeUnit unit, Runnable task) {
        var due = new Due(nowNs + unit.toNanos(delay), ++lastNumber, task);
        timers.add(due);
        return () -> {
            timers.remove(due);
            tasks.remove(task);
        };
    }

    @Override
    public boolean isInTask() {
        return isInTask;
    }

    @Override
    public void serveSockets() {
        assertThat(isInTask).as("only a task serves the sockets").isTrue();
        pollSockets.run();
    }

    @Override
    public boolean endsNode(Throwable cause) {
        failure = failure == null ? cause : failure;
        return true;
    }

    @Override
    public boolean isEnding() {
        return false;
    }
}
