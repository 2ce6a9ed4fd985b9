// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.DataCopy;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The copies of each shard as a table.
public final class InventoryView {
    private InventoryView() {}

    /// {@return empty text without copies}
    public static String render(List<DataCopy> copies) {
        var table = new Table("SLOTS", "COPY", "WHERE", "KEYS", "AGE", "STATE");
        for (DataCopy copy : copies) {
            table.row(
                    copy.getSlots(),
                    copy.getKind().replace('-', ' '),
                    Words.printable((copy.getPlace() + " " + copy.getName()).strip()),
                    copy.hasKeys() ? copy.getKeys() : "unknown",
                    copy.hasAgeMs() ? Words.duration(copy.getAgeMs() / 1000.0) : "unknown",
                    state(copy));
        }
        return table.isEmpty() ? "" : table.render();
    }

    private static String state(DataCopy copy) {
        String state =
                Stream.of(
                                copy.getState().equals("readable")
                                        ? ""
                                        : copy.getState().replace('-', ' '),
                                copy.getNewest() ? "newest" : "")
                        .filter(word -> !word.isEmpty())
                        .collect(Collectors.joining(", "));
        return state.isEmpty() ? "-" : state;
    }
}
