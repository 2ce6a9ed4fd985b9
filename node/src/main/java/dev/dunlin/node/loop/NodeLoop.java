// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.base.Invariant;
import dev.dunlin.clusterbus.SteadyClock;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one thread that owns all state of a node.
///
/// Other threads give it work through [#submit], and it never waits for them. It also notices when it has not run for a
/// while, because its process was stopped or its machine paused: a primary that was replaced in the meantime must not
/// answer as if nothing had happened.
///
/// It has two clocks, both read once per turn. [#steadyMs] is for durations and deadlines.
/// [#unixMs] is for dates, and may jump when the machine's clock is set, so few classes may use it
/// (`ArchitectureTest`).
///
/// Thread: each method says whether other threads may call it.
public final class NodeLoop implements TurnLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);

    /// How often periodic work runs, and so how precisely a pause is noticed.
    public static final int TICK_MS = 100;

    private final EventLoop eventLoop;
    private final SteadyClock clock = new SteadyClock();
    private final LongSupplier wallClock;

    /// When the loop was last seen running, by the monotonic clock; written by the loop only.
    private volatile long lastTurnNs = System.nanoTime();

    private final ServingClock serving = new ServingClock(lastTurnNs);

    private long steadyMs = clock.nowMs();
    private long unixMs;
    private long pauseThresholdMs = Long.MAX_VALUE;
    private Runnable pauseListener = () -> {};
    private volatile Runnable onBroken = () -> {};
    private Runnable socketWork = () -> {};
    private boolean broken;

    /// How many tasks are running, one within the other.
    private int tasks;

    public NodeLoop(EventLoop eventLoop) {
        this(eventLoop, System::currentTimeMillis);
    }

    /// Same, but with another wall clock, for tests that set it.
    public NodeLoop(EventLoop eventLoop, LongSupplier wallClock) {
        this.eventLoop = eventLoop;
        this.wallClock = wallClock;
        this.unixMs = wallClock.getAsLong();
    }

    /// Sets the callback that stops the node: after a broken invariant ([#endsNode]), and after any
    /// exception that escapes a task, because that task may have left its work incomplete. Call
    /// this before the node serves.
    public void onBroken(Runnable end) {
        onBroken = end;
        eventLoop.execute(() ->
                Thread.currentThread().setUncaughtExceptionHandler((_, cause) -> escaped(cause)));
    }

    /// {@return an executor for work that may wait; an exception that escapes such work ends the node too}
    public ExecutorService newBackground() {
        return Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual()
                        .uncaughtExceptionHandler((_, cause) -> escaped(cause))
                        .factory());
    }

    /// Any thread.
    private void escaped(Throwable cause) {
        if (eventLoop.isShuttingDown()) {
            LOG.debug("a task failed while the node was closing", cause);
        } else if (!eventLoop.inEventLoop()) {
            offer(() -> escaped(cause));
        } else {
            endsNode(
                    cause instanceof Invariant.Broken
                            ? cause
                            : Invariant.broken("a task has failed", cause));
        }
    }

    /// Decides what to do about an unexpected exception. A broken invariant ends the node, so that a replica takes over, because
    /// the node's data and everything it answers may be wrong. On the loop.
    ///
    /// @return whether the node ends; if not, only the work that failed is lost
    @Override
    public boolean endsNode(Throwable cause) {
        if (!Invariant.isBroken(cause)) {
            return false;
        }
        if (!broken) {
            broken = true;
            LOG.error("node stops because of an internal error (broken invariant)", cause);
            onBroken.run();
        }
        return true;
    }

    /// {@return `task` in a form that [#submit] takes without allocating anything, for work that is
    /// submitted repeatedly}
    @Override
    public Runnable reusable(Runnable task) {
        return new Guarded(this, task);
    }

    private record Guarded(NodeLoop loop, Runnable task) implements Runnable {
        @Override
        public void run() {
            loop.tasks++;
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                loop.escaped(e);
            } finally {
                loop.tasks--;
            }
        }
    }

    /// Runs `task` on the loop as soon as possible. Any thread.
    @Override
    public void submit(Runnable task) {
        eventLoop.execute(guarded(task));
    }

    /// Same as [#submit], but a loop that sleeps runs `task` only when it wakes up, at the next tick at the latest. Any thread.
    public void submitWithoutWakeUp(Runnable task) {
        if (eventLoop instanceof SocketLoop sockets) {
            sockets.lazyExecute(guarded(task));
        } else {
            submit(task);
        }
    }

    private Runnable guarded(Runnable task) {
        return task instanceof Guarded ? task : new Guarded(this, task);
    }

    /// Same as [#submit], but does not fail if the loop has ended, for background work that may finish only then. Any thread.
    ///
    /// @return whether `task` will run
    public boolean offer(Runnable task) {
        try {
            eventLoop.execute(guarded(task));
            return true;
        } catch (RejectedExecutionException ended) {
            LOG.debug("loop has ended", ended);
            return false;
        }
    }

    /// Same as [#offer], for slices of long work that another thread prepares: the sockets are served between them. Any thread.
    public boolean offerNextTurn(Runnable task) {
        return offer(() -> submitNextTurn(task));
    }

    /// Runs `task`, a slice of long work, in the loop's next turn; see [NextTurn]. On the loop.
    public void submitNextTurn(Runnable task) {
        NextTurn.run(eventLoop, guarded(task));
    }

    /// Runs `task` on the loop after `delayMs`. Any thread.
    public void submitAfter(long delayMs, Runnable task) {
        eventLoop.schedule(guarded(task), delayMs, TimeUnit.MILLISECONDS);
    }

    /// Runs `task` on the loop after `delayMs`, at the start of a turn. On the loop.
    ///
    /// @return a handle that cancels the task
    public Timer timer(long delayMs, Runnable task) {
        return timer(delayMs, TimeUnit.MILLISECONDS, task);
    }

    /// Same, in any unit.
    @Override
    public Timer timer(long delay, TimeUnit unit, Runnable task) {
        var due =
                eventLoop.schedule(
                        guarded(() -> {
                            turn();
                            task.run();
                        }),
                        delay,
                        unit);
        return () -> due.cancel(false);
    }

    /// Runs `task` on the loop every [#TICK_MS]; a task that fails is logged and runs again. Any thread.
    public void everyTick(Runnable task) {
        eventLoop.scheduleAtFixedRate(
                () -> {
                    tasks++;
                    try {
                        task.run();
                    } catch (Throwable e) {
                        // The event loop would not run a task again that has thrown.
                        if (!endsNode(e)) {
                            LOG.error("periodic task failed", e);
                        }
                    } finally {
                        tasks--;
                    }
                },
                TICK_MS,
                TICK_MS,
                TimeUnit.MILLISECONDS);
    }

    /// {@return whether a task is running, and not the handler of a socket; on the loop} Only a task may call [#serveSockets].
    @Override
    public boolean isInTask() {
        return tasks > 0;
    }

    /// Serves the sockets in the middle of a long task. On the loop.
    @Override
    public void serveSockets() {
        Invariant.check(isInTask(), "the handler of the sockets is not running");
        if (eventLoop instanceof SocketLoop sockets) {
            sockets.serveSockets();
            socketWork.run();
        }
    }

    /// Has [#serveSockets] also run `work`, which handlers of sockets have left for a later turn. Call this before the
    /// node serves.
    public void duringLongTasks(Runnable work) {
        socketWork = work;
    }

    /// {@return how often the loop has polled its sockets; on the loop}
    public long turns() {
        return eventLoop instanceof SocketLoop sockets ? sockets.turns() : 0;
    }

    @Override
    public boolean isEnding() {
        return eventLoop.isShuttingDown();
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    /// Starts a turn: reads the clocks. On the loop.
    ///
    /// @return how many milliseconds ago the previous turn started
    @Override
    public long turn() {
        long ns = System.nanoTime();
        long pausedMs = (ns - lastTurnNs) / 1_000_000;
        lastTurnNs = ns;
        serving.turn(turns(), ns);
        steadyMs = clock.at(ns);
        unixMs = wallClock.getAsLong();
        if (pausedMs > pauseThresholdMs) {
            LOG.warn("loop was not running paused_ms={}", pausedMs);
            pauseListener.run();
        }
        return pausedMs;
    }

    /// {@return the monotonic clock at the start of this turn; on the loop}
    @Override
    public long turnNs() {
        return lastTurnNs;
    }

    /// Calls `onPause` at the start of a turn if the loop had not run for longer than `thresholdMs` before it. On the loop.
    public void watchPauses(long thresholdMs, Runnable onPause) {
        pauseThresholdMs = thresholdMs;
        pauseListener = onPause;
    }

    /// Runs `steps` on the loop, with nothing in between, and waits for them. One that fails is logged, and the others still run. Any thread but the loop's.
    public void callAll(Runnable... steps) {
        eventLoop.submit(() -> List.of(steps).forEach(NodeLoop::runLogged)).awaitUninterruptibly();
    }

    private static void runLogged(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            LOG.error("an event loop step failed", e);
        }
    }

    /// {@return milliseconds of [#clock] at the start of this turn, for durations and deadlines; on the loop}
    @Override
    public long steadyMs() {
        return steadyMs;
    }

    /// {@return Unix time in milliseconds at the start of this turn, for dates only; on the loop}
    @Override
    public long unixMs() {
        return unixMs;
    }

    /// {@return the clock of [#steadyMs]; any thread}
    public SteadyClock clock() {
        return clock;
    }

    /// {@return milliseconds since the loop last ran; any thread}
    public long idleMs() {
        return (System.nanoTime() - lastTurnNs) / 1_000_000;
    }

    /// {@return milliseconds since the loop last polled its sockets; any thread} Unlike [#idleMs], it grows while the loop runs only tasks.
    public long unservedMs() {
        return (System.nanoTime() - serving.servedNs()) / 1_000_000;
    }

    /// Keeps the time of the running script out of [#unservedMs], because scripts have a limit of their own. On the loop, after [#turn].
    public void excuseScript(long runningMs) {
        serving.excuse(TimeUnit.MILLISECONDS.toNanos(runningMs), lastTurnNs);
    }

    /// Counts this turn as a poll for [#unservedMs]. A node that is loading is alive while it makes progress. On the loop, after [#turn].
    public void excuseLoading() {
        serving.served(lastTurnNs);
    }
}
