// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

/// The meaning of the exit status. Scripts depend on these values, so they never change.
public enum ExitCode {
    /// Done, healthy, nothing to do.
    OK(0),
    FAILED(1),
    USAGE(2),
    NOT_FOUND(3),
    /// The cluster is not in a state for this, or has changed since the plan was made.
    PRECONDITION(4),
    /// The check found errors, a backup or file is damaged, a copy is inexact, or two copies differ.
    FINDINGS(5),
    /// Waiting took too long; the workflow goes on. Or a comparison is undecided.
    TIMED_OUT(6),
    DENIED(7),
    /// The workflow was cancelled.
    CANCELLED(8),
    /// No control plane answers.
    UNREACHABLE(9),
    /// The plan was shown but nobody has approved it.
    NEEDS_APPROVAL(10),
    /// Ctrl-C; work that was started goes on.
    INTERRUPTED(130);

    private final int status;

    ExitCode(int status) {
        this.status = status;
    }

    /// {@return the exit status}
    public int status() {
        return status;
    }
}
