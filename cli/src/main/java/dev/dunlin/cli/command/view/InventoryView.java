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
        var sizes = new StringBuilder();
        for (DataCopy copy : copies) {
            if (copy.getKind().equals("last-size")) {
                sizes.append(lastSize(copy));
                continue;
            }
            table.row(
                    copy.getSlots(),
                    copy.getKind().replace('-', ' '),
                    Words.printable((copy.getPlace() + " " + copy.getName()).strip()),
                    copy.hasKeys() ? copy.getKeys() : "unknown",
                    copy.hasAgeMs() ? Words.duration(copy.getAgeMs() / 1000.0) : "unknown",
                    state(copy));
        }
        return (table.isEmpty() ? "" : table.render()) + sizes;
    }

    /// It is no copy, but helps to judge them.
    private static String lastSize(DataCopy size) {
        return "Slots "
                + size.getSlots()
                + " had "
                + (size.hasKeys()
                        ? Words.count(size.getKeys(), "key")
                        : "an unknown number of keys")
                + " when "
                + Words.printable(size.getPlace())
                + " last served"
                + (size.hasAgeMs() ? ", " + Words.duration(size.getAgeMs() / 1000.0) + " ago" : "")
                + ".\n";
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
