// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A cluster's role in a pair of clusters, as heartbeats carry it and nodes.conf stores it (ADR 71). The bus only keeps the newest one.
///
/// @param term decides first which of two is newer, then `generation`, and then `step`
/// @param word what the role is, in `0-9a-z` and colons
public record RoleRecord(long term, long generation, int step, String word) {
    public static final RoleRecord NONE = new RoleRecord(0, 0, 0, "");

    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,18}):(\\d{1,18}):(\\d):([0-9a-z:]{0,100})");

    private static final Comparator<RoleRecord> ORDER =
            Comparator.comparingLong(RoleRecord::term)
                    .thenComparingLong(RoleRecord::generation)
                    .thenComparingInt(RoleRecord::step)
                    .thenComparing(RoleRecord::word);

    /// {@return the newer of the two} All nodes come to the same one, in whichever order they hear of them.
    public RoleRecord merge(RoleRecord other) {
        return ORDER.compare(this, other) >= 0 ? this : other;
    }

    /// {@return empty if it is not a result of [#text]}
    public static Optional<RoleRecord> parse(String text) {
        Matcher fields = TEXT.matcher(text);
        return fields.matches()
                ? Optional.of(
                        new RoleRecord(
                                Long.parseLong(fields.group(1)),
                                Long.parseLong(fields.group(2)),
                                Integer.parseInt(fields.group(3)),
                                fields.group(4)))
                : Optional.empty();
    }

    public String text() {
        return term + ":" + generation + ":" + step + ":" + word;
    }
}
