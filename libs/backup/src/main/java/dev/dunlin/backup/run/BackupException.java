// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.service.Problem;
import java.io.IOException;

/// Why a backup, restore or import cannot continue, and what its user can do about it.
public final class BackupException extends IOException {
    /// What a script needs to tell apart.
    public enum Kind {
        FAILED,
        /// The connection to a server has broken.
        LOST,
        USAGE,
        NOT_FOUND,
        /// The servers are not in a state for this.
        PRECONDITION,
        /// Nodes or slots are missing or changing, so waiting may help.
        UNSETTLED,
        /// A backup or a file is damaged or incomplete.
        DAMAGED,
        /// The copy has lost so much that going on makes no sense.
        INEXACT,
        DENIED
    }

    private final Kind kind;
    private final transient Advice what;
    private final transient Advice next;

    public BackupException(Kind kind, String what, String next) {
        this(kind, what, Advice.of(next));
    }

    public BackupException(Kind kind, String what, Advice next) {
        this(kind, Advice.of(what), next);
    }

    public BackupException(Kind kind, Advice what, Advice next) {
        super(what.text());
        this.kind = kind;
        this.what = what;
        this.next = next;
    }

    /// {@return any failure as one of these}
    public static BackupException of(IOException failure) {
        return failure instanceof BackupException known
                ? known
                : new BackupException(
                        Kind.FAILED,
                        failure.toString(),
                        "check the paths, their permissions and their disks");
    }

    /// {@return whether it is about a node or a connection that may be back soon}
    public boolean mayPass() {
        return kind == Kind.UNSETTLED || kind == Kind.LOST;
    }

    public Problem problem() {
        return new Problem(Problem.Kind.ERROR, what, next);
    }

    public Kind kind() {
        return kind;
    }

    /// {@return the message, with the commands that it has}
    public Advice what() {
        return what;
    }

    /// {@return the next step}
    public Advice advice() {
        return next;
    }

    /// {@return the next step as plain text} To pass it on, use [#advice].
    public String next() {
        return next.text();
    }
}
