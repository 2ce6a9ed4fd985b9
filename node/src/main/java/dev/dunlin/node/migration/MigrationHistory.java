// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.services.SlotMigrationInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The slot migrations that go on, and the latest of those that have ended.
///
/// Thread: owned by the node's loop.
final class MigrationHistory {
    private final IntSupplier endedMax;

    /// The newest first.
    private final Deque<MigrationRecord> records = new ArrayDeque<>();

    MigrationHistory(IntSupplier endedMax) {
        this.endedMax = endedMax;
    }

    /// Adds a migration, and forgets the oldest one if there are too many.
    ///
    /// @param going how many others go on
    void add(MigrationRecord record, int going) {
        records.addFirst(record);
        while (records.size() > (long) endedMax.getAsInt() + going + 1) {
            records.removeLast();
        }
    }

    /// @param aheadMs how far the date is ahead of the loop's clock
    List<SlotMigrationInfo> shown(long aheadMs) {
        return records.stream().map(record -> record.shown(aheadMs)).toList();
    }

    /// {@return the latest migration of this name, or null}
    @Nullable MigrationRecord find(String name) {
        return records.stream()
                .filter(record -> record.name().equals(name))
                .findFirst()
                .orElse(null);
    }
}
