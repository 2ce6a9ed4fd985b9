// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.formats.rdb.Repair;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What a restore or an import has read.
///
/// @param entries the keys that snapshots have in the chosen databases, whatever becomes of them
/// @param keys of snapshots, without those that were left out
/// @param commands of append-only files and running servers
/// @param ofClients those commands that no expiry can have caused
/// @param mayFlush those commands that may empty or swap a database
/// @param expired keys that were left out because they had expired
/// @param skipped keys and commands that the options leave out
/// @param filtered those of them that are keys, and left out for their names
/// @param kept keys that were left out because the target has them
/// @param onRepair gets the values of snapshots that are repaired
/// @param crossSlot commands and transactions with keys in several slots
public record LoadCounts(
        LongAdder entries,
        LongAdder keys,
        LongAdder commands,
        LongAdder ofClients,
        LongAdder mayFlush,
        LongAdder expired,
        LongAdder skipped,
        FilteredKeys filtered,
        LongAdder kept,
        Consumer<Repair> onRepair,
        LongAdder crossSlot,
        Omissions omissions,
        LoadLosses losses) {
    public LoadCounts() {
        this(_ -> {}, _ -> {}, new LoadLosses());
    }

    /// @param onOmission gets each kind of omission when it first occurs
    public LoadCounts(Consumer<String> onOmission, Consumer<Repair> onRepair, LoadLosses losses) {
        this(
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new FilteredKeys(),
                new LongAdder(),
                onRepair,
                new LongAdder(),
                new Omissions(onOmission),
                losses);
    }

    /// {@return counts for the writing that follows this check} They share its losses.
    public LoadCounts forWriting(Consumer<String> onOmission) {
        return new LoadCounts(onOmission, _ -> {}, losses);
    }

    /// {@return all that was not copied exactly}
    public List<CopyVerdict.Item> leftOut() {
        return Stream.concat(
                        omissions.all().stream()
                                .flatMap(each ->
                                        Stream.ofNullable(each.kind())
                                                .map(kind ->
                                                        new CopyVerdict.Item(kind, each.text()))),
                        losses.all().stream())
                .toList();
    }

    /// A key that was counted as written has turned out to exist.
    public void keyKept() {
        keys.decrement();
        kept.increment();
    }
}
