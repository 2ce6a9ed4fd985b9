// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import static java.util.stream.Collectors.joining;

import dev.dunlin.backup.run.BackupException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Whether a restore, an import, a merge or a backup is whole and exact. The exit status, the JSON verdict and the refusal before a
/// copy all follow from it (ADR 125).
///
/// @param accepted the kinds that the user has accepted, whether or not they occur
public record CopyVerdict(List<Item> omissions, Set<OmissionKind> accepted) {
    /// @param text names what is missing
    public record Item(OmissionKind kind, String text) {}

    public enum Grade {
        EXACT,
        /// The user has accepted each omission.
        ACCEPTED,
        /// The source does not show whether the copy is exact.
        UNKNOWN,
        INEXACT
    }

    public Grade grade() {
        if (passes()) {
            return omissions.isEmpty() ? Grade.EXACT : Grade.ACCEPTED;
        }
        return unaccepted().stream().allMatch(item -> item.kind == OmissionKind.UNCONFIRMED)
                ? Grade.UNKNOWN
                : Grade.INEXACT;
    }

    /// {@return whether the command may exit with 0}
    public boolean passes() {
        return unaccepted().isEmpty();
    }

    /// Throws unless it [#passes]. Call it before the first write.
    public void requireAccepted() throws BackupException {
        if (!passes()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the copy would lack " + missing(),
                    remedies() + "; to do without that, add " + option());
        }
    }

    /// {@return the error for a finished copy that does not pass}
    public BackupException failure() {
        return new BackupException(
                BackupException.Kind.INEXACT,
                (grade() == Grade.UNKNOWN
                                ? "the copy may be inexact, and lack "
                                : "the copy is inexact: it lacks ")
                        + missing(),
                "for an exact copy, "
                        + remedies()
                        + "; if this copy is good enough, use it, and add "
                        + option()
                        + " next time");
    }

    /// {@return the omissions that are not accepted, in words}
    public String missing() {
        return join(Item::text, "; and ");
    }

    /// {@return how to avoid those}
    private String remedies() {
        return join(item -> item.kind.remedy(), "; ");
    }

    /// {@return the option that accepts those}
    private String option() {
        return "--accept " + join(item -> item.kind.toString(), ",");
    }

    private String join(Function<Item, String> text, String separator) {
        return unaccepted().stream().map(text).distinct().collect(joining(separator));
    }

    private List<Item> unaccepted() {
        return omissions.stream().filter(item -> !accepted.contains(item.kind)).toList();
    }
}
