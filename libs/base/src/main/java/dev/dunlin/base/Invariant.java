// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

/// Conditions that must always hold; they are checked in production too. A broken invariant is a
/// bug of ours, so it stops the node instead of being handled.
public final class Invariant {
    private Invariant() {}

    /// Throws [Broken] unless `condition` holds. `message` says what should have been true.
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new Broken(message);
        }
    }

    /// Same as [#check(boolean, String)], with the offending value, which is turned into text only
    /// on failure.
    public static void check(boolean condition, String message, Object value) {
        if (!condition) {
            throw new Broken(message + ": " + value);
        }
    }

    /// {@return what to throw where the code cannot go on because `message` says what is wrong}
    public static Broken broken(String message) {
        return new Broken(message);
    }

    /// Same as [#broken(String)], because of another failure.
    public static Broken broken(String message, Throwable cause) {
        Broken broken = new Broken(message);
        broken.initCause(cause);
        return broken;
    }

    /// {@return whether a failure is a broken invariant} A fault of checked memory, or another failed assertion, is one too.
    public static boolean isBroken(Throwable failure) {
        return failure instanceof Broken || failure instanceof AssertionError;
    }

    /// Thrown when an invariant does not hold. Do not catch it in order to carry on.
    public static final class Broken extends IllegalStateException {
        Broken(String message) {
            super(message);
        }
    }
}
