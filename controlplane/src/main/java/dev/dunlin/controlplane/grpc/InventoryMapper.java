// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.LostWrites;
import dev.dunlin.controlplane.inventory.ShardCopies;
import dev.dunlin.controlplane.v1.DataCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// Translates the inventory of copies for the API.
final class InventoryMapper {
    private InventoryMapper() {}

    static List<DataCopy> of(Inventory inventory, Predicate<ShardCopies> wanted) {
        long nowMs = inventory.nowMs();
        List<DataCopy> rows = new ArrayList<>();
        List<LostWrites> losses = inventory.lostWrites();
        for (ShardCopies shard : inventory.shards().stream().filter(wanted).toList()) {
            List<LostWrites> lost =
                    losses.stream()
                            .filter(each -> each.loss().slots().intersects(shard.slots()))
                            .toList();
            // No copy is the newest: the nodes have later writes, and lack earlier ones.
            Copy newest = lost.isEmpty() ? shard.newest().orElse(null) : null;
            shard.all().forEach(copy -> rows.add(row(copy, copy.equals(newest), nowMs).build()));
            for (LostWrites each : lost) {
                for (Copy copy : each.copies()) {
                    rows.add(row(copy, false, nowMs).setState("before-loss").build());
                }
            }
        }
        return rows;
    }

    private static DataCopy.Builder row(Copy copy, boolean newest, long nowMs) {
        var row =
                DataCopy.newBuilder()
                        .setSlots(copy.slots().toString())
                        .setKind(word(copy.kind()))
                        .setState(word(copy.state()))
                        .setPlace(copy.place())
                        .setName(copy.name())
                        .setNewest(newest);
        if (copy.keys() >= 0) {
            row.setKeys(copy.keys());
        }
        if (copy.timeMs() > 0) {
            row.setTimeMs(copy.timeMs()).setAgeMs(Math.max(0, nowMs - copy.timeMs()));
        }
        return row;
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
