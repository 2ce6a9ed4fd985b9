// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.store.value.stream.StreamGroups;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Keeps the active times of a stream's consumers in a file that Redis 7.0 can read, whose type for streams has no room for them.
///
/// They follow the stream as an auxiliary field, which other servers skip: 8 bytes for each consumer, in the order of the file. Without the field,
/// a consumer was last active when it was last seen.
///
/// Thread: the node's loop.
final class ActiveTimes {
    static final String NAME = "dunlin-active-times";

    /// The field passes through the Java heap, so the times of further consumers are left out.
    private static final int CONSUMERS_MAX = 65_536;

    private ActiveTimes() {}

    /// Writes the field, if a stream needs it.
    static void write(RdbEncoder values, ByteBuf out, StreamGroups groups) {
        int[] consumers = consumers(groups);
        if (Arrays.stream(consumers)
                .anyMatch(consumer -> groups.activeMs(consumer) != groups.seenMs(consumer))) {
            ByteBuffer times = ByteBuffer.allocate(consumers.length * Long.BYTES);
            Arrays.stream(consumers).forEach(consumer -> times.putLong(groups.activeMs(consumer)));
            RdbWriter.aux(values, out, NAME, times.array());
        }
    }

    /// Applies the field to the stream that it follows.
    ///
    /// @param field one char for each byte
    static void read(String field, StreamGroups groups) {
        ByteBuffer times = ByteBuffer.wrap(field.getBytes(ISO_8859_1));
        int[] consumers = consumers(groups);
        if (times.remaining() == consumers.length * Long.BYTES) {
            Arrays.stream(consumers)
                    .forEach(consumer -> groups.activeMs(consumer, times.getLong()));
        }
    }

    private static int[] consumers(StreamGroups groups) {
        return Arrays.stream(groups.sorted())
                .flatMap(group -> Arrays.stream(groups.sortedConsumers(group)))
                .limit(CONSUMERS_MAX)
                .toArray();
    }
}
