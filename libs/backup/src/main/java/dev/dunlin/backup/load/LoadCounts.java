// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import java.util.concurrent.atomic.LongAdder;

/// What a restore or an import has read.
///
/// @param keys of snapshots, without those that were left out
/// @param commands of append-only files and running servers
/// @param ofClients those commands that no expiry can have caused
/// @param expired keys that were left out because they had expired
/// @param skipped keys and commands that the options leave out
/// @param inexactStreams streams that were rebuilt by commands, and may lack pending entries
public record LoadCounts(
        LongAdder keys,
        LongAdder commands,
        LongAdder ofClients,
        LongAdder expired,
        LongAdder skipped,
        LongAdder inexactStreams) {
    LoadCounts() {
        this(
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder());
    }
}
