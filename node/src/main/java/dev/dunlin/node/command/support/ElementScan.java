// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.resp.ReplyWriter;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Steps through the elements of a collection: the part that HSCAN, SSCAN and ZSCAN share.
///
/// @param <T> how a step shows an element
@FunctionalInterface
public interface ElementScan<T> {
    /// Shows the elements of some buckets.
    ///
    /// @return the cursor for the next call, 0 at the end
    long step(long cursor, Consumer<T> each);

    /// Visits about `count` elements, fewer when the table is sparse.
    ///
    /// @return the cursor for the next call, 0 at the end
    default long visit(long from, long count, Consumer<T> visitor) {
        var seen = new long[1];
        long cursor = from;
        long buckets = ScanOptions.buckets(count);
        do {
            cursor =
                    step(
                            cursor,
                            element -> {
                                seen[0]++;
                                visitor.accept(element);
                            });
        } while (cursor != 0 && --buckets > 0 && seen[0] < count);
        return cursor;
    }

    /// Replies with the elements that match. For each, `writer` writes `each` replies, such as a field and its value.
    default void replyPairs(
            long cursor,
            int each,
            ScanOptions options,
            Predicate<T> matches,
            Consumer<T> writer,
            ReplyWriter reply) {
        // The first pass counts, the second one replies; nothing changes in between.
        var matching = new int[1];
        long next =
                visit(
                        cursor,
                        options.count(),
                        element -> {
                            if (matches.test(element)) {
                                matching[0]++;
                            }
                        });
        reply.array(2);
        reply.bulk(Long.toUnsignedString(next));
        reply.array((long) matching[0] * each);
        visit(
                cursor,
                options.count(),
                element -> {
                    if (matches.test(element)) {
                        writer.accept(element);
                    }
                });
    }

    /// Replies as for a key that does not exist.
    static void replyNothing(ReplyWriter reply) {
        reply.array(2);
        reply.bulk("0");
        reply.array(0);
    }
}
