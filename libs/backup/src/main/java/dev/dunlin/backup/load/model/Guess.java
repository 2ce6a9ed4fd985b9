// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import java.util.Set;

/// A sign that a command would work on other data than its user means. The copy itself would be exact, so an accepted guess is no
/// part of the [CopyVerdict] (ADR 125).
///
/// @param sign what was found
/// @param remedy how to avoid the guess
public record Guess(OmissionKind kind, String sign, String remedy) {
    /// {@return the guess that an option which chooses nothing is not mistyped}
    public static Guess ofUnmatched(String sign) {
        return new Guess(
                OmissionKind.UNMATCHED_PATTERNS, sign, OmissionKind.UNMATCHED_PATTERNS.remedy());
    }

    /// {@return the same for `--database`}
    public static Guess ofDatabase(int database) {
        return ofUnmatched("--database " + database + " chooses no key");
    }

    /// Throws unless its kind is accepted, and warns otherwise. Call it before the first change.
    public void requireAccepted(Set<OmissionKind> accepted, Progress progress)
            throws BackupException {
        if (!accepted.contains(kind)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    sign,
                    remedy + "; if this is expected, add --accept " + kind);
        }
        progress.note("warning: " + sign);
    }
}
