// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.resp.ReplyWriter;
import java.util.function.Consumer;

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

    /// Replies as for a key that does not exist.
    static void replyNothing(ReplyWriter reply) {
        reply.array(2);
        reply.bulk("0");
        reply.array(0);
    }
}
