// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import dev.dunlin.backup.load.model.Guess;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.retention.Hold;
import dev.dunlin.base.text.Escapes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a restore from taking the newest backup unasked, while an older one is held because it has data that the newest may lack.
///
/// Thread: the caller's.
public record HeldBackups(Store store, Progress progress) {
    private static final int NAMED_MAX = 3;

    /// Throws if the store's path names no single backup, and an older one of the same cluster is held, unless that is accepted.
    ///
    /// @param chosen by the [Catalog]
    public void requireNonePassedOver(StoredBackup chosen, Set<OmissionKind> accepted)
            throws IOException {
        Optional<Guess> guess = passedOver(chosen);
        if (guess.isPresent()) {
            guess.get().requireAccepted(accepted, progress);
        }
    }

    private Optional<Guess> passedOver(StoredBackup chosen) throws IOException {
        if (StoredBackup.at(store, "").exists()) {
            return Optional.empty();
        }
        var catalog = new Catalog(store);
        // Names sort by time.
        var causes = new TreeMap<String, String>();
        var pruner = new Pruner(store, progress);
        List<Hold> recorded =
                pruner.ledgers(catalog.states()).stream()
                        .flatMap(ledger -> ledger.holds().stream())
                        .toList();
        List<Hold> unrecorded = chosen.hasLedger() ? List.of() : pruner.unrecordedHolds(chosen);
        for (Hold hold : Stream.concat(recorded.stream(), unrecorded.stream()).toList()) {
            if (Catalog.timeOf(hold.backup() + "/").isPresent()
                    && hold.backup().compareTo(chosen.name()) < 0) {
                StoredBackup held = catalog.named(hold.backup());
                if (held.exists() && held.cluster().mismatch(chosen.cluster()).isEmpty()) {
                    // Only a recorded hold can be listed and released.
                    causes.putIfAbsent(
                            held.address(),
                            (recorded.contains(hold) ? "is held from before " : "is from before ")
                                    + hold.text());
                }
            }
        }
        if (causes.isEmpty()) {
            return Optional.empty();
        }
        List<String> newestFirst = List.copyOf(causes.descendingKeySet());
        return Optional.of(
                new Guess(
                        OmissionKind.HELD_BACKUP,
                        "the newest backup, "
                                + chosen.address()
                                + ", may lack data, because "
                                + newestFirst.stream()
                                        .limit(NAMED_MAX)
                                        .map(address ->
                                                address
                                                        + " "
                                                        + Escapes.hex(
                                                                causes.getOrDefault(address, ""),
                                                                Character::isISOControl))
                                        .collect(Collectors.joining(", and "))
                                + (causes.size() > NAMED_MAX
                                        ? ", and "
                                                + (causes.size() - NAMED_MAX)
                                                + " more are like that"
                                        : ""),
                        OmissionKind.HELD_BACKUP.remedy() + ", such as " + causes.lastKey()));
    }
}
