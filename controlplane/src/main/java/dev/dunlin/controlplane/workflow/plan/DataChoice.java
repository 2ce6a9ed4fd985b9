// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.ShardCopies;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The part of a recovery that chooses each shard's data, says what that loses, and keeps the data that it replaces (ADR 72).
final class DataChoice {

    private final Survivors survivors;
    private final Recover.Request request;
    private final HoldPlan hold;
    private final List<Advice> warnings;
    private final List<Step> steps = new ArrayList<>();

    /// @param warnings gets those of this part
    DataChoice(Survivors survivors, Recover.Request request, HoldPlan hold, List<Advice> warnings) {
        this.survivors = survivors;
        this.request = request;
        this.hold = hold;
        this.warnings = warnings;
    }

    /// {@return the steps that must precede every change of a role or of data}
    List<Step> steps() {
        return steps;
    }

    /// Chooses between the data of `leader` and the backup.
    void choose(ShardCopies found, ClusterNode leader) throws Refused {
        ShardDurability shard = found.shard().durability();
        steps.addAll(setAsideDamaged(survivors, leader, warnings));
        if (hold.waiting().containsAll(found.slots())) {
            // An earlier attempt has chosen the backup, and the nodes have a part of it.
            return;
        }
        boolean fromBackup = request.missing() == Recover.Missing.BACKUP;
        if (request.leader() == null && found.hasOnlyEmptyNodes()) {
            startWithoutKeys(found);
            if (fromBackup) {
                hold.replace(leader, found.slots());
            }
            return;
        }
        if (fromBackup && found.isOlderThan(request.backupMs())) {
            warn(
                    found,
                    "the backup is newer than "
                            + Objects.requireNonNull(found.survivor()).text()
                            + ", whose data is set aside");
            steps.addAll(setAside(survivors, List.of(leader), warnings));
            hold.replace(leader, found.slots());
        } else {
            requireNoNewerBackup(found);
            requireKnownAge(found, leader);
            warnOfLoss(found, leader);
        }
        warnOfNewerCopies(found);
        steps.addAll(setAsideOthers(survivors, shard, leader, warnings));
    }

    /// For a shard of which no node has keys.
    void startWithoutKeys(ShardCopies found) throws Refused {
        if (request.missing() == Recover.Missing.REFUSE) {
            Copy survivor = found.survivor();

            Optional<Copy> source = found.source(true);
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no node that answers has a copy of the slots "
                            + found.slots()
                            + (survivor == null
                                    ? ""
                                    : ", because "
                                            + survivor.place()
                                            + (found.damaged()
                                                    ? " has restarted without keys, and files of the shard are damaged"
                                                    : " has restarted without keys"))
                            + "; start a node that is down if you can, load a backup with --from PLACE, or give their keys up with --accept-data-loss",
                    source.map(copy -> clusterctl("recover --from", copy.place()))
                            .orElse(clusterctl("recover --accept-data-loss"))
                            .asTyped());
        }
        if (request.missing() == Recover.Missing.EMPTY) {
            warn(found, "all keys" + Phrase.ARE_LOST + lastSize(found));
        }
        warnOfNewerCopies(found);
    }

    /// For slots whose load was interrupted, and that go on with the keys that `leader` has.
    void giveUpLoad(SlotSet slots, ClusterNode leader) {
        Long keys = request.heldKeys().get(leader.id());
        warnings.add(
                Advice.of(
                        "slots "
                                + slots
                                + ": the keys that were not loaded yet"
                                + Phrase.ARE_LOST
                                + ". These slots go on with "
                                + (keys == null
                                        ? "an unknown number of keys"
                                        : keys + (keys == 1 ? " key" : " keys"))
                                + new Inventory(survivors.snapshot())
                                        .newestStored(slots)
                                        .filter(copy -> copy.keys() >= 0)
                                        .map(copy ->
                                                ". Compare that with their part of " + copy.text())
                                        .orElse(
                                                ". It is not known how many are missing; a restore with --slots and --dry-run counts them")));
    }

    private void requireNoNewerBackup(ShardCopies found) throws Refused {
        Optional<Copy> newer = found.newerThanNodes().stream().filter(Copy::isLoadable).findFirst();
        if (newer.isPresent()
                && request.missing() == Recover.Missing.REFUSE
                && request.leader() == null) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "for the slots "
                            + found.slots()
                            + ", "
                            + newer.get().text()
                            + " is newer than "
                            + Objects.requireNonNull(found.survivor()).text()
                            + "; load it, or recover without it with --accept-data-loss",
                    clusterctl("recover --from", newer.get().place()).asTyped());
        }
    }

    /// Nothing but the operator can choose between a backup and data of unknown age.
    private void requireKnownAge(ShardCopies found, ClusterNode leader) throws Refused {
        boolean fromBackup = request.missing() == Recover.Missing.BACKUP;
        Optional<Copy> known =
                found.all().stream()
                        .filter(copy ->
                                copy.isLoadable() && found.isIncomparableWith(copy.timeMs()))
                        .max(Comparator.comparingLong(Copy::timeMs));
        if (fromBackup ? !found.isIncomparableWith(request.backupMs()) : known.isEmpty()) {
            return;
        }
        String doubt =
                "the age of the data on "
                        + leader.name()
                        + " is unknown, so "
                        + (fromBackup ? "the backup" : known.orElseThrow().text())
                        + " may be newer";
        if (request.acceptsLoss() || request.leader() != null) {
            warn(found, doubt);
            return;
        }
        throw new Refused(
                Refused.Code.PRECONDITION,
                "for the slots "
                        + found.slots()
                        + ", "
                        + doubt
                        + "; to load the backup, copy the files of this shard's nodes, stop those nodes and recover with --from;"
                        + " to keep the node's data, add --accept-data-loss",
                clusterctl("recover --accept-data-loss").asTyped());
    }

    private void warnOfLoss(ShardCopies found, ClusterNode leader) {
        ShardDurability shard = found.shard().durability();
        boolean member = shard.inSync().contains(leader);
        if (member && survivors.lacksKeepers(shard)) {
            if (!leader.isPrimary() || !survivors.hasLostOnlyKeepers(shard)) {
                warnOfDoubt(found, leader);
            }
        } else if (found.hasOnlyFiles()
                || (found.shard().need() != Survivors.Need.NOTHING && !member)) {
            warn(
                    found,
                    "acknowledged writes that "
                            + leader.name()
                            + " does not have"
                            + Phrase.ARE_LOST
                            + age(found)
                            + lastSize(found));
        }
    }

    /// For a leader that believes that it is in sync, which no majority of its keepers can confirm.
    private void warnOfDoubt(ShardCopies found, ClusterNode leader) {
        warn(
                found,
                "acknowledged writes"
                        + Phrase.MAY_BE_LOST
                        + ". "
                        + found.all().stream()
                                .filter(copy ->
                                        copy.kind() == Copy.Kind.NODE
                                                && copy.place().equals(leader.name()))
                                .findFirst()
                                .map(Copy::text)
                                .orElse(leader.name())
                        + " has them all, unless only the lost keepers knew that "
                        + (leader.isPrimary()
                                ? "another node had taken over from it"
                                : "it had left the in-sync set")
                        + lastSize(found)
                        + age(found)
                        + ". A loss is likely if "
                        + leader.name()
                        + " was down or cut off before the keepers failed; then start one of them instead, if you can");
    }

    /// {@return a sentence that says why the surviving data is old; empty if nothing suggests that}
    private static String age(ShardCopies found) {
        if (found.survivor() == null) {
            return "";
        }
        String survivor = ". " + found.survivor().text();
        if (found.hasOnlyFiles()) {
            return survivor + " has restarted, so its data is as old as its files";
        }
        return found.lastSize().filter(size -> found.isOlderThan(size.timeMs())).isPresent()
                ? survivor + " is far behind"
                : "";
    }

    private void warnOfNewerCopies(ShardCopies found) {

        found.newerThanNodes().stream()
                .filter(copy -> copy.timeMs() > request.backupMs())
                .forEach(copy -> warn(found, copy.newerCopyAdvice()));
    }

    /// {@return a sentence with the shard's last known number of keys; empty if no node knows it}
    static String lastSize(Survivors survivors, ShardDurability shard) {
        return new Inventory(survivors.snapshot())
                .shards().stream()
                        .filter(found -> found.shard().primary().equals(shard.primary()))
                        .findFirst()
                        .map(DataChoice::lastSize)
                        .orElse("");
    }

    private static String lastSize(ShardCopies found) {
        return found.lastSize().map(size -> ". The last primary was " + size.text()).orElse("");
    }

    private void warn(ShardCopies found, String text) {
        warn(found, Advice.of(text));
    }

    private void warn(ShardCopies found, Advice text) {
        warnings.add(Advice.of("slots " + found.slots() + ": ", text));
    }

    /// {@return the step without which a leader with damaged files would exit; or no step}
    static List<Step> setAsideDamaged(
            Survivors survivors, ClusterNode leader, List<Advice> warnings) throws Refused {
        Map<String, String> info = survivors.snapshot().infoOf(leader);
        if (!CopyAge.awaitsRepair(info)) {
            return List.of();
        }
        warnings.add(
                Advice.of(
                        "the files of "
                                + leader.name()
                                + " are damaged, and it is not known which writes they have; it sets them aside, and starts without keys"));
        return List.of(new Step.SetAside(SlotChanges.member(leader), SetAsideCopy.DAMAGED));
    }

    /// {@return the steps that keep the data of the shard's other nodes, unless the leader has all of it} They will copy the leader's.
    static List<Step> setAsideOthers(
            Survivors survivors, ShardDurability shard, ClusterNode leader, List<Advice> warnings)
            throws Refused {
        DataPosition chosen = survivors.copyOf(shard, leader).position();
        return setAside(
                survivors,
                shard.nodes().stream()
                        .filter(node -> !node.equals(leader) && survivors.answers(node))
                        .filter(node -> {
                            DataPosition own = survivors.copyOf(shard, node).position();
                            return own.epoch() != chosen.epoch() || own.offset() > chosen.offset();
                        })
                        // A primary that stays was asked at another moment than its replicas.
                        .filter(node ->
                                !"up"
                                                .equals(
                                                        survivors
                                                                .snapshot()
                                                                .infoOf(node)
                                                                .get("master_link_status"))
                                        || !leader.isPrimary())
                        .toList(),
                warnings);
    }

    private static List<Step> setAside(
            Survivors survivors, List<ClusterNode> nodes, List<Advice> warnings) throws Refused {
        List<Step> steps = new ArrayList<>();
        for (ClusterNode node : nodes) {
            Map<String, String> info = survivors.snapshot().infoOf(node);
            if (Info.keys(info) == 0) {
                continue;
            }
            if (SetAsideCopy.isSupported(info)) {
                steps.add(new Step.SetAside(SlotChanges.member(node), SetAsideCopy.RECOVERY));
            } else {
                warnings.add(
                        Advice.of(
                                node.name()
                                        + " may have writes that it will discard, and cannot set them aside; to keep them, send it SAVE and copy its dump first"));
            }
        }
        return steps;
    }
}
