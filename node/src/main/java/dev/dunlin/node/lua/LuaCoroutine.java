// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lua;

import java.util.concurrent.LinkedTransferQueue;
import org.jspecify.annotations.Nullable;

/// A coroutine: a function that can stop in the middle and go on later.
///
/// It has a thread of its own, because that is the only way for the JVM to keep a half finished
/// function. But it never runs concurrently with the script: the thread that resumes it waits until
/// it yields or ends. Work that belongs to the script's thread, such as commands, is passed to that
/// thread, which is waiting anyway; see [#onScriptThread].
public final class LuaCoroutine {
    /// What the coroutine and the one that has resumed it tell each other.
    private sealed interface Signal {
        /// The arguments of `resume`, or the results of `yield`.
        record Values(Object[] values) implements Signal {}

        record Ended(@Nullable Object results) implements Signal {}

        record Failed(RuntimeException cause) implements Signal {}

        /// The coroutine wants the other side to do something for it.
        record Work(LuaState.Attempt task) implements Signal {}

        record Done(@Nullable Object result) implements Signal {}

        /// The script has ended, so the coroutine will not be resumed again.
        record GiveUp() implements Signal {}
    }

    private enum Status {
        SUSPENDED,
        RUNNING,
        NORMAL,
        DEAD
    }

    private static final Object[] NOTHING = LuaFunction.NONE;

    /// Calls of [#requireStack] that take more stack than passing a signal does.
    private static final int SPARE_FRAMES = 500;

    private final LuaState state;
    private final LuaFunction function;

    /// Sending never waits. The JVM may report a stack overflow while a deep coroutine waits for an answer, which it then never takes.
    private final LinkedTransferQueue<Signal> toCoroutine = new LinkedTransferQueue<>();

    private final LinkedTransferQueue<Signal> toResumer = new LinkedTransferQueue<>();
    private Status status = Status.SUSPENDED;
    private @Nullable LuaCoroutine resumer;
    private @Nullable Thread thread;

    public LuaCoroutine(LuaState state, LuaFunction function) {
        this.state = state;
        this.function = function;
        state.allocate(4096);
    }

    public String status() {
        return status.name().toLowerCase(java.util.Locale.ROOT);
    }

    /// Runs the coroutine until it yields or ends. {@return what it yields or returns}
    ///
    /// @throws LuaError when the coroutine ends with an error, or cannot be resumed
    public @Nullable Object resume(Object[] arguments) {
        if (status != Status.SUSPENDED) {
            throw LuaError.of(
                    LuaString.of(
                            status == Status.DEAD
                                    ? "cannot resume dead coroutine"
                                    : "cannot resume non-suspended coroutine"));
        }
        requireStack(SPARE_FRAMES);
        resumer = state.coroutine();
        if (resumer != null) {
            resumer.status = Status.NORMAL;
        }
        status = Status.RUNNING;
        state.coroutine(this);
        try {
            if (thread != null) {
                toCoroutine.add(new Signal.Values(arguments));
            } else {

                state.started(this);
                thread = Thread.ofVirtual().name("lua-coroutine").unstarted(() -> run(arguments));
                thread.start();
            }
            return state.protect(this::follow);
        } finally {
            state.coroutine(resumer);
            if (resumer != null) {
                resumer.status = Status.RUNNING;
            }
        }
    }

    /// Waits for the coroutine, and does for it what it cannot do itself.
    private @Nullable Object follow() {
        while (true) {
            switch (receive(toResumer)) {
                case Signal.Values(Object[] values) -> {
                    status = Status.SUSPENDED;
                    return values;
                }
                case Signal.Ended(Object results) -> {
                    end();
                    return results;
                }
                case Signal.Failed(RuntimeException cause) -> {
                    end();
                    throw cause;
                }
                case Signal.Work(LuaState.Attempt task) -> {
                    Signal answer;
                    try {
                        // The resumer may be a coroutine too, and then passes the work on.
                        answer = new Signal.Done(onScriptThread(resumer, task));
                    } catch (RuntimeException e) {
                        answer = new Signal.Failed(e);
                    }
                    toCoroutine.add(answer);
                }
                case Signal.Done _, Signal.GiveUp _ ->
                        throw new IllegalStateException("sent to the wrong side");
            }
        }
    }

    private void end() {
        status = Status.DEAD;
        state.ended(this);
    }

    private void run(Object[] arguments) {
        Signal last;
        try {
            last = new Signal.Ended(function.callAll(arguments));
        } catch (GivenUp _) {
            return;
        } catch (RuntimeException e) {
            last = new Signal.Failed(e);
        } catch (StackOverflowError _) {
            last = new Signal.Failed(LuaError.of(LuaString.of("stack overflow")));
        } catch (Error e) {
            // The thread that resumed the coroutine waits for it, and must not wait forever.
            last = new Signal.Failed(new IllegalStateException("a coroutine broke down", e));
        }
        toResumer.add(last);
    }

    /// Called by the coroutine itself. {@return the arguments of the next `resume`}
    public Object suspend(Object[] values) {
        requireStack(SPARE_FRAMES);
        toResumer.add(new Signal.Values(values));
        return receive(toCoroutine) instanceof Signal.Values(Object[] arguments)
                ? arguments
                : NOTHING;
    }

    /// Runs `task` on the thread of the script, whichever coroutine is running.
    ///
    /// @param running the coroutine that asks, null for the script itself
    static @Nullable Object onScriptThread(@Nullable LuaCoroutine running, LuaState.Attempt task) {
        // A task that was passed on may call this again, and is on the right thread then.
        if (running == null || !Thread.currentThread().equals(running.thread)) {
            return task.run();
        }
        requireStack(SPARE_FRAMES);
        running.toResumer.add(new Signal.Work(task));
        return switch (running.receive(running.toCoroutine)) {
            case Signal.Done(Object result) -> result;
            case Signal.Failed(RuntimeException cause) -> throw cause;
            default -> throw new IllegalStateException("not an answer");
        };
    }

    /// Overflows the stack now if it is nearly full. An overflow in the middle of sending a signal could leave its receiver asleep.
    private static void requireStack(int frames) {
        if (frames > 0) {
            requireStack(frames - 1);
        }
    }

    /// Ends the thread of a coroutine that will not be resumed any more.
    void giveUp() {
        if (status == Status.SUSPENDED && thread != null) {
            status = Status.DEAD;
            toCoroutine.add(new Signal.GiveUp());
        }
    }

    /// Unwinds the stack of a coroutine that was given up.
    private static final class GivenUp extends RuntimeException {
        GivenUp() {
            super(null, null, false, false);
        }
    }

    private Signal receive(LinkedTransferQueue<Signal> from) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    Signal signal = from.take();
                    if (signal instanceof Signal.GiveUp) {
                        throw new GivenUp();
                    }
                    return signal;
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
