// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import dev.dunlin.base.HeapBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What all functions of one environment share: how deep their calls are, and how much time and memory they take.
///
/// The script calls [#step] in loops, calls and stores, and [#allocate] before it takes memory. Both lead to a check of time and heap every
/// few microseconds. A step may be expensive, such as a comparison of two long strings, so a timer also asks for a check every
/// [#CHECK_MS]. The check measures the real heap, so counted sizes only have to be of the right magnitude.
///
/// Thread: owned by the thread that runs the script.
public final class LuaState {
    /// Watches a running script.
    @FunctionalInterface
    public interface Watcher {
        /// Called every few microseconds or so. May throw [LuaAbort] to end the script.
        void check();
    }

    /// How many steps there are between two checks.
    private static final int STEPS = 10_000;

    /// How many variables all running functions may have. That is enough for 20,000 calls of small functions, as in Lua, and the stack
    /// of a node's thread has room for it.
    private static final int VARIABLES_MAX = 600_000;

    /// How many functions may call each other through a builtin such as `pcall`, as in Lua.
    private static final int BUILTINS_MAX = 200;

    /// The longest time between two checks, apart from one step.
    public static final int CHECK_MS = 50;

    private static final Executor CHECK_TIMER =
            CompletableFuture.delayedExecutor(CHECK_MS, TimeUnit.MILLISECONDS, Runnable::run);

    /// So much memory counts as one step.
    private static final int STEP_BYTES = 32;

    /// An error has a text of a few kilobytes at most, unless it was counted.
    private static final int ERROR_STEPS = 200;

    /// What a value takes in an array: the reference, and a share of a number's object.
    static final int VALUE_BYTES = 8;

    /// The longest array that the JVM can make.
    static final int BYTES_MAX = Integer.MAX_VALUE - 16;

    /// What an allocation leaves free, so that the script can still call commands and handle its error.
    private static final long SPARE_BYTES = HeapBudget.maxBytes() / 32;

    /// What a collection must gain. With less, the script would soon do nothing but collect garbage.
    private static final long GARBAGE_BYTES_MIN = HeapBudget.maxBytes() / 16;

    private final Watcher watcher;

    /// Set by the timer's thread.
    private volatile boolean checkDue = true;

    private long timedChecks;
    private long stepsLeft = STEPS;

    /// The steps taken so far, and those that are left.
    private long stepsGranted = STEPS;

    private int variables;
    private int builtins;

    private long takenBytes;

    /// The global variables. Scripts cannot replace this table.
    public final LuaTable globals;

    private final LuaRandom random = new LuaRandom();

    private @Nullable LuaCoroutine coroutine;
    private @Nullable LuaTable stringMetatable;
    private @Nullable LuaFunction next;
    private @Nullable LuaFunction nextElement;

    public LuaState(Watcher watcher) {
        this.watcher = watcher;
        this.globals = new LuaTable(this);
    }

    /// Counts one round of a loop.
    public void step() {
        if (--stepsLeft < 0 || checkDue) {
            check(0);
        }
    }

    /// Counts work that takes as long as many rounds of a loop.
    public void steps(int count) {
        stepsLeft -= count;
        if (stepsLeft < 0 || checkDue) {
            check(0);
        }
    }

    /// @param bytes what the script is about to take
    private void check(long bytes) {

        // If this check fails and the script catches the error, its next step is checked again.
        grantSteps(0);
        if (checkDue) {
            checkDue = false;
            timedChecks++;
            CHECK_TIMER.execute(() -> checkDue = true);
        }
        watcher.check();
        if (!hasRoom(bytes == 0 ? 0 : bytes + SPARE_BYTES)) {
            throw LuaError.noMemory();
        }
        grantSteps(STEPS);
    }

    private void grantSteps(int count) {
        stepsGranted += count - stepsLeft;
        stepsLeft = count;
    }

    /// {@return how many steps scripts have taken so far}
    public long takenSteps() {
        return stepsGranted - stepsLeft;
    }

    /// {@return a count that rises every [#CHECK_MS] while scripts run} A pause of the whole process counts only once.
    public long timedChecks() {
        return timedChecks;
    }

    /// Called at the start of each function.
    ///
    /// @param count about how many variables it has
    public void enter(int count) {
        variables += count;
        if (variables > VARIABLES_MAX) {
            throw LuaError.inOperator("stack overflow");
        }

        steps(count >> 4);
    }

    /// Called before a function returns, but not when it ends with an error; see [#protect].
    public void leave(int count) {
        variables -= count;
    }

    /// Calls a function from a builtin that may be called by it again.
    public @Nullable Object nested(LuaFunction function, Object[] arguments) {
        enterBuiltin();
        try {
            return function.callAll(arguments);
        } finally {
            leaveBuiltin();
        }
    }

    void enterBuiltin() {
        step();
        if (builtins >= BUILTINS_MAX) {
            throw LuaError.inOperator("C stack overflow");
        }
        builtins++;
    }

    void leaveBuiltin() {
        builtins--;
    }

    /// Something that may fail.
    @FunctionalInterface
    public interface Attempt {
        @Nullable Object run();
    }

    /// Runs something that may fail in the middle of many calls, and then resets the call depth.
    public @Nullable Object protect(Attempt attempt) {
        int before = variables;
        try {
            return attempt.run();
        } catch (LuaError e) {
            stepsLeft -= ERROR_STEPS;
            throw e;
        } finally {
            variables = before;
        }
    }

    /// Counts memory that the script may keep. Called before it is taken.
    ///
    /// @throws LuaError when the heap has no room for it
    public void allocate(long bytes) {
        stepsLeft -= 1 + bytes / STEP_BYTES;
        if (stepsLeft < 0 || checkDue) {
            check(bytes);
        }
        takenBytes += bytes;
    }

    /// {@return a counted array for the bytes of a string}
    byte[] newBytes(long length) {
        if (length > BYTES_MAX) {
            throw LuaError.noMemory();
        }
        allocate(LuaString.OBJECT_BYTES + length);
        return new byte[(int) length];
    }

    /// {@return a counted array for arguments or results}
    public Object[] newValues(int count) {
        allocate((long) count * VALUE_BYTES);
        return new Object[count];
    }

    /// {@return how much memory scripts have taken so far} How much of it they have released is
    /// unknown.
    public long takenBytes() {
        return takenBytes;
    }

    /// {@return whether scripts may take so many more bytes} Collects garbage before it returns
    /// false.
    public static boolean hasRoom(long bytes) {
        if (bytes <= HeapBudget.freeBytes()) {
            return true;
        }
        if (bytes > HeapBudget.usableBytes()) {
            return false;
        }
        HeapBudget.collectGarbage();
        return bytes + (bytes == 0 ? SPARE_BYTES : GARBAGE_BYTES_MIN) <= HeapBudget.freeBytes();
    }

    /// {@return the coroutine that is running, null for the script itself}
    public @Nullable LuaCoroutine coroutine() {
        return coroutine;
    }

    void coroutine(@Nullable LuaCoroutine running) {
        coroutine = running;
    }

    /// Called when a script has ended, maybe in the middle of many calls.
    public void endScript() {
        variables = 0;
        builtins = 0;
    }

    public LuaRandom random() {
        return random;
    }

    /// Sets the metatable of all strings, where their methods are found: `("x"):rep(3)`.
    public void stringMetatable(LuaTable table) {
        stringMetatable = table;
    }

    /// Sets the functions that `pairs` and `ipairs` return, which [Iteration] replaces with something faster.
    public void iterators(LuaFunction ofPairs, LuaFunction ofElements) {
        next = ofPairs;
        nextElement = ofElements;
    }

    @Nullable LuaFunction next() {
        return next;
    }

    @Nullable LuaFunction nextElement() {
        return nextElement;
    }

    /// {@return the metatable of any value, null when it has none}
    public @Nullable LuaTable metatable(@Nullable Object value) {
        return switch (value) {
            case LuaTable table -> table.metatable();
            case LuaString _ -> stringMetatable;
            case null, default -> null;
        };
    }
}
