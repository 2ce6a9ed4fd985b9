// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What one node has of its shard's data. A recovery goes on with the best copy (ADR 55).
///
/// @param member whether it is in the in-sync set of the newest record that any node knows
public record ShardCopy<T>(T node, DataPosition position, boolean member) {
    /// {@return the copy that loses least; of equal ones the first}
    ///
    /// A member has every acknowledged write. Another node may have a newer history and still lack some, because it is catching up. So it wins only
    /// with a higher offset, which shows that the record is out of date.
    public static <T> Optional<ShardCopy<T>> best(List<ShardCopy<T>> copies) {
        Optional<ShardCopy<T>> member = newest(copies.stream().filter(ShardCopy::member));
        long memberOffset = member.map(copy -> copy.position.offset()).orElse(-1L);
        return newest(
                Stream.concat(
                        member.stream(),
                        copies.stream().filter(copy -> copy.position.offset() > memberOffset)));
    }

    private static <T> Optional<ShardCopy<T>> newest(Stream<ShardCopy<T>> copies) {
        return copies.reduce((best, next) -> next.position.isAheadOf(best.position) ? next : best);
    }
}
