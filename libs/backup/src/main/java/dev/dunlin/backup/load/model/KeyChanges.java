// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.time.Instant;
import java.util.Optional;

/// What a load would do to the keys of its target. Clients may change them before it runs.
///
/// @param before the target's keys in the slots that are loaded, like `after`
/// @param replaces whether all of those are deleted first
/// @param held whether the target has slots that wait for a load, which rules out a backup of it
/// @param flushed keys of the source that a flush in its log has deleted
/// @param savedAt the time in the oldest RDB file; empty if one has none, or if a log follows
/// @param copiedUntil up to when the target's own archive or backups have its writes; empty if its nodes know of none
/// @param writtenLater the keys of an undo whose later writes it loses
public record KeyChanges(
        KeyCount before,
        KeyCount after,
        Difference keys,
        boolean replaces,
        boolean held,
        KeyCount flushed,
        Optional<Instant> savedAt,
        Optional<Instant> copiedUntil,
        KeyCount writtenLater) {
    /// For a source that cannot be read yet.
    public static final KeyChanges UNKNOWN =
            new KeyChanges(
                    KeyCount.UNKNOWN,
                    KeyCount.UNKNOWN,
                    Difference.UNKNOWN,
                    false,
                    false,
                    KeyCount.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    KeyCount.NONE);

    /// @param overwritten keys of both sides that get the source's value, which may be the same
    /// @param kept keys of both sides that keep the target's value
    public record Difference(
            KeyCount added, KeyCount overwritten, KeyCount deleted, KeyCount kept) {
        public static final Difference UNKNOWN =
                new Difference(
                        KeyCount.UNKNOWN, KeyCount.UNKNOWN, KeyCount.UNKNOWN, KeyCount.UNKNOWN);
    }

    /// {@return false only if it is certain that each value of the target stays}
    public boolean mayLoseValues() {
        return !keys.overwritten.isNone() || !keys.deleted.isNone();
    }
}
