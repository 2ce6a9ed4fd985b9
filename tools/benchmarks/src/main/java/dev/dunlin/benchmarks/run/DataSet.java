// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import java.util.Locale;

/// Data whose memory is measured.
public enum DataSet {
    /// Strings of 32 bytes under keys of 16.
    STRINGS(Command.SET, 1, false, 16 + 32),
    /// Hashes of ten fields (`field0`...) with values of 3 bytes, under keys of 16.
    HASHES(Command.HSET, 10, false, 16 + 10 * (6 + 3)),
    /// Sets of ten members of 7 bytes, under keys of 16.
    SETS(Command.FILL_SETS, 10, false, 16 + 10 * 7),
    /// One list of elements of 3 bytes.
    LIST(Command.FILL_LRANGE, 1, true, 3),
    /// One sorted set of members of 16 bytes, each with a score of its own.
    SORTED_SET(Command.ZADD, 1, true, 16 + 8),
    /// One stream of entries with a value of 3 bytes. The name of the field does not count, because no server stores it with each entry.
    STREAM(Command.FILL_STREAM, 1, true, 3),
    /// JSON documents under keys of 16 bytes.
    JSON_200_B(Command.FILL_JSON, 1, false, 16 + 200),
    JSON_2_KB(Command.FILL_JSON, 1, false, 16 + 2000),
    JSON_100_KB(Command.FILL_JSON, 1, false, 16 + 100_000);

    private final Command loader;
    private final int requestsPerItem;
    private final boolean oneKey;
    private final int payloadBytes;

    DataSet(Command loader, int requestsPerItem, boolean oneKey, int payloadBytes) {
        this.loader = loader;
        this.requestsPerItem = requestsPerItem;
        this.oneKey = oneKey;
        this.payloadBytes = payloadBytes;
    }

    public boolean isJson() {
        return loader == Command.FILL_JSON;
    }

    Command loader() {
        return loader;
    }

    /// {@return requests that make one item}
    int requestsPerItem() {
        return requestsPerItem;
    }

    /// {@return bytes of each value that is sent}
    int valueBytes() {
        return this == STRINGS || isJson() ? payloadBytes - 16 : 3;
    }

    /// {@return number of keys after this many items}
    long keys(long items) {
        return oneKey ? 1 : items;
    }

    /// {@return payload bytes of one item, which is what a client asked to store}
    public int payloadBytes() {
        return payloadBytes;
    }

    /// {@return the name in tables}
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
