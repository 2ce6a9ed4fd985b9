// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.load.SlotLoad;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.BackupName;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The backups in a store. Each is a directory that is named after its time in UTC; everything else
/// there is ignored.
///
/// The name of a backup that lacks slots ends with `-partial`, so that nobody takes it for a whole one.
public final class Catalog {
    static final String PARTIAL = "-partial";
    static final int LISTINGS_AT_ONCE = 8;
    private static final int MANIFESTS_SEARCHED_MAX = 32;

    private final Store store;

    public Catalog(Store store) {
        this.store = store;
    }

    static String folderAt(Instant time, boolean partial) {
        return BackupName.of(time) + (partial ? PARTIAL + "/" : "/");
    }

    static Optional<Instant> timeOf(String folder) {
        return folder.endsWith("/")
                ? BackupName.timeOf(folder.replaceFirst("(" + PARTIAL + ")?/$", ""))
                : Optional.empty();
    }

    /// {@return all backups, the oldest first}
    public List<StoredBackup> all() throws IOException {
        return folders().stream().filter(StoredBackup::exists).toList();
    }

    /// {@return the directories that are named like a backup, also those with only other files}
    List<StoredBackup> folders() throws IOException {
        List<String> folders =
                store.list("").keySet().stream().filter(name -> timeOf(name).isPresent()).toList();
        return Parallel.map(folders, LISTINGS_AT_ONCE, folder -> StoredBackup.at(store, folder));
    }

    /// {@return the names of the backups from before a time, the oldest first} It lists only the root.
    public List<String> namesBefore(Instant time) throws IOException {
        return store.list("").keySet().stream()
                .filter(folder -> timeOf(folder).filter(time::isAfter).isPresent())
                .map(folder -> folder.replace("/", ""))
                .toList();
    }

    /// {@return the backup of this name, whether or not it exists}
    public StoredBackup named(String name) throws IOException {
        return StoredBackup.at(store, name + "/");
    }

    /// {@return all backups with their states, the oldest first}
    public Map<StoredBackup, StoredBackup.State> states() throws IOException {
        store.requireExisting();
        Map<StoredBackup, StoredBackup.State> states = new LinkedHashMap<>();
        Parallel.map(all(), LISTINGS_AT_ONCE, backup -> Map.entry(backup, backup.state()))
                .forEach(each -> states.put(each.getKey(), each.getValue()));
        return states;
    }

    /// {@return the backup that the store's path names, or else the newest below that path} An
    /// older backup is used only if it is named.
    public StoredBackup chosen() throws IOException {
        StoredBackup itself = StoredBackup.at(store, "");
        return itself.exists() ? itself : newest(all());
    }

    /// {@return the same as [#chosen]} A partial backup is used only if it is named, or if there is no whole one.
    public StoredBackup chosenWhole() throws IOException {
        StoredBackup chosen = chosen();
        if (!chosen.isNamedPartial() || StoredBackup.at(store, "").exists()) {
            return chosen;
        }
        for (StoredBackup older : all().reversed()) {
            if (!older.isNamedPartial() && older.hasData()) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the newest backup, "
                                + chosen.address()
                                + ", is partial: it lacks the slots "
                                + chosen.missingSlots(),
                        "name it, or the newest whole one: " + older.address());
            }
        }
        return chosen;
    }

    /// {@return the same as [#chosen], but without the partial backups that lack any slot of this load}
    public StoredBackup chosenFor(SlotLoad load) throws IOException {
        SlotSet slots = load.slots();
        StoredBackup chosen = StoredBackup.at(store, "");
        if (!chosen.exists()) {
            List<StoredBackup> all = all();
            List<StoredBackup> fitting = new ArrayList<>();
            for (StoredBackup backup : all) {
                if (!backup.isNamedPartial()
                        || (backup.state() == StoredBackup.State.COMPLETE
                                && backup.slots().containsAll(slots))) {
                    fitting.add(backup);
                }
            }
            chosen = newest(fitting.isEmpty() ? all : fitting);
        }
        SlotSet missing = slots.minus(chosen.slots());
        if (!missing.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the backup " + chosen.address() + " is partial: it lacks the slots " + missing,
                    Advice.of(
                            "name another one as PLACE/NAME; ",
                            clusterctl("backup PLACE --list"),
                            " shows all"));
        }
        return chosen;
    }

    /// Refuses to guess if the newest backup is of another cluster, although the target has one of its own here.
    ///
    /// @return a warning, if the recent backups are of several other clusters
    public Optional<String> requireUnambiguous(StoredBackup chosen, ClusterTag target)
            throws IOException {
        if (chosen.cluster().mismatch(target).isEmpty()) {
            return Optional.empty();
        }
        List<StoredBackup> others = notOf(chosen.cluster());
        for (StoredBackup backup : others) {
            if (backup.cluster().id().equals(target.id()) && backup.hasData()) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "this location has backups of several clusters. The newest, "
                                + chosen.address()
                                + ", "
                                + chosen.cluster().mismatch(target).orElseThrow(),
                        "name that backup, or the target's own newest one: " + backup.address());
            }
        }
        return sharingWarning(others);
    }

    /// {@return a warning, if a recent backup is not of this cluster}
    public Optional<String> sharingWarning(ClusterTag cluster) throws IOException {
        return sharingWarning(notOf(cluster));
    }

    private static Optional<String> sharingWarning(List<StoredBackup> others) throws IOException {
        if (others.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "this location has backups of several clusters: "
                        + others.getFirst().name()
                        + " is of "
                        + others.getFirst().cluster().label()
                        + ". Give each cluster its own location");
    }

    /// {@return the recent backups that have another cluster's id, the newest first}
    private List<StoredBackup> notOf(ClusterTag cluster) throws IOException {
        List<StoredBackup> others = new ArrayList<>();
        for (String name :
                namesBefore(Instant.MAX).reversed().stream()
                        .limit(MANIFESTS_SEARCHED_MAX)
                        .toList()) {
            StoredBackup backup = named(name);
            if (backup.cluster().mismatch(cluster).isPresent()) {
                others.add(backup);
            }
        }
        return others;
    }

    /// {@return the time of the backup that the store's path names, or else of the newest whole one with data; empty if there is none}
    public Optional<Instant> newestTime() throws IOException {
        StoredBackup itself = StoredBackup.at(store, "");
        if (itself.exists()) {
            return itself.time();
        }
        for (StoredBackup backup : all().reversed()) {
            if (!backup.isNamedPartial() && backup.hasData()) {
                return backup.time();
            }
        }
        return Optional.empty();
    }

    private StoredBackup newest(List<StoredBackup> all) throws IOException {
        if (all.isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.NOT_FOUND,
                    "there is no backup in " + store.address(""),
                    Advice.of(
                            "check the backup location; for the files of a server, use ",
                            clusterctl("import")));
        }
        StoredBackup newest = all.getLast();
        if (newest.hasData()) {
            return newest;
        }
        for (StoredBackup older : all.reversed()) {
            if (older.hasData()) {
                throw new BackupException(
                        BackupException.Kind.DAMAGED,
                        "the newest backup, "
                                + newest.address()
                                + (newest.isComplete()
                                        ? ", is empty or damaged"
                                        : ", is incomplete: it was interrupted or is still being written"),
                        "name the newest one with data: " + older.address());
            }
        }
        return newest;
    }
}
