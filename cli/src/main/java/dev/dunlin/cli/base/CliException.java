// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.advice.Advice;

/// Ends a command. It says what failed, what the state is now, and what to run next.
public final class CliException extends RuntimeException {
    /// The column in which the advice begins.
    public static final int NEXT_INDENT = "  next: ".length();

    private final ExitCode exitCode;
    private final transient Advice message;

    /// `stateNow` and `nextCommand` may be empty.
    public CliException(ExitCode exitCode, String what, String stateNow, String nextCommand) {
        this(exitCode, what, stateNow, Advice.of(nextCommand));
    }

    public CliException(ExitCode exitCode, String what, String stateNow, Advice next) {
        this(exitCode, Advice.of(what), Advice.of(stateNow), next);
    }

    public CliException(ExitCode exitCode, Advice what, Advice stateNow, Advice next) {
        super(what.text());
        this.exitCode = exitCode;
        this.message =
                Advice.of(
                        "error: ",
                        what,
                        stateNow.isEmpty() ? "" : "\n  now:  ",
                        stateNow,
                        next.isEmpty() ? "" : "\n  next: ",
                        NextStep.of(next, NEXT_INDENT));
    }

    /// {@return the error for options or files that are wrong}
    public static CliException usage(String what, String nextCommand) {
        return usage(what, Advice.of(nextCommand));
    }

    public static CliException usage(String what, Advice next) {
        return new CliException(ExitCode.USAGE, what, "nothing was changed", next);
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /// {@return the message for people, one to four lines}
    public Advice message() {
        return message;
    }

    /// {@return that message, without connection options}
    public String text() {
        return message.text();
    }
}
