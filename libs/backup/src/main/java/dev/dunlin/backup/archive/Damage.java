// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A base, or a run of segments, that a restore cannot use. Pure.
///
/// @param base its name; empty for segments
/// @param first the first of the segments; for a base, its `firstSegment`
/// @param last the last of them; the same for a base
/// @param foundMs the Unix time at which it was first found
record Damage(Kind kind, String base, long first, long last, long foundMs) {
    enum Kind {
        /// A listing shows it. For a base, that includes a manifest that cannot be used.
        MISSING,
        /// Only reading the data shows it.
        CORRUPT
    }

    static Damage ofBase(Kind kind, ArchiveIndex.Base base, long foundMs) {
        return new Damage(kind, base.name(), base.firstSegment(), base.firstSegment(), foundMs);
    }

    static Damage ofSegments(Kind kind, long first, long last, long foundMs) {
        return new Damage(kind, "", first, last, foundMs);
    }

    boolean isInLog() {
        return base.isEmpty();
    }

    /// {@return its part between two segments, which both count}
    Optional<Damage> within(long from, long to) {
        return Optional.of(
                        new Damage(kind, base, Math.max(first, from), Math.min(last, to), foundMs))
                .filter(part -> part.first <= part.last);
    }

    boolean covers(Damage other) {
        return kind == other.kind
                && base.equals(other.base)
                && first <= other.first
                && other.last <= last;
    }

    /// {@return the segments of both, and those between them}
    Damage joined(Damage other) {
        return ofSegments(
                kind,
                Math.min(first, other.first),
                Math.max(last, other.last),
                Math.max(foundMs, other.foundMs));
    }

    /// {@return the first few in words}
    static String describe(List<Damage> all) {
        int shownMax = 3;
        return all.stream().limit(shownMax).map(Damage::text).collect(Collectors.joining("; "))
                + (all.size() > shownMax ? "; and " + (all.size() - shownMax) + " more" : "");
    }

    private String text() {
        if (!isInLog()) {
            return "the base backup "
                    + base
                    + (kind == Kind.MISSING ? " is missing or incomplete" : " is corrupt");
        }
        return LogNames.pathOf(first)
                + (first == last ? " is " : " to " + LogNames.pathOf(last) + " are ")
                + (kind == Kind.MISSING ? "missing" : "corrupt");
    }
}
