// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.Ids;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The other member of a shard's pair (ADR 71).
///
/// @param clusterId empty while it is not known, as in an older stored state
/// @param revision rises when an operator replaces the member
/// @param seeds by which followers have reached it. A cluster without a role at one of them stands in its place
public record Partner(String clusterId, long revision, List<String> seeds) {
    public static final Partner UNKNOWN = new Partner("", 0, List.of());

    private static final int SEEDS_MAX = 8;

    private static final Comparator<Partner> RANK =
            Comparator.comparingLong(Partner::revision).thenComparing(Partner::clusterId);

    public Partner {
        if (!(clusterId.isEmpty() ? revision == 0 : Ids.valid(clusterId) && revision > 0)
                || seeds.size() > SEEDS_MAX) {
            throw new IllegalArgumentException("not a partner");
        }
    }

    public boolean isKnown() {
        return !clusterId.isEmpty();
    }

    /// {@return the record that names a cluster} It outranks this one if that names another.
    public Partner naming(String id, List<String> reachedAt) {
        // The follower of the other region may know it by other names.
        List<String> some = reachedAt.stream().distinct().limit(SEEDS_MAX / 2).toList();
        return merge(new Partner(id, id.equals(clusterId) ? revision : revision + 1, some));
    }

    /// {@return what counts of two records} All shards come to the same member, in whichever order they are told.
    public Partner merge(Partner other) {
        int order = RANK.compare(this, other);
        if (order != 0) {
            return order > 0 ? this : other;
        }
        return new Partner(
                clusterId,
                revision,
                Stream.concat(seeds.stream(), other.seeds.stream())
                        .distinct()
                        .limit(SEEDS_MAX)
                        .toList());
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static Partner parse(String text) {
        String[] parts = Fields.split(text, ",", 3);
        return new Partner(
                parts[0],
                Long.parseLong(parts[1]),
                parts[2].isEmpty()
                        ? List.of()
                        : Stream.of(parts[2].split(",", SEEDS_MAX + 1))
                                .map(FollowerNote::decode)
                                .toList());
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return clusterId
                + ","
                + revision
                + ","
                + seeds.stream().map(FollowerNote::encode).collect(Collectors.joining(","));
    }
}
