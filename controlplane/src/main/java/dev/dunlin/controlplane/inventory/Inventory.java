// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceStatus;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.FormerMember;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects what the nodes know of each shard's copies. Pure.
public final class Inventory {
    /// In an advised command, a word in capitals is for the operator to fill in.
    private static final String UNKNOWN_PLACE = "PLACE";

    private final ClusterSnapshot snapshot;
    private final Survivors survivors;
    private final Map<HostPort, FormerMember> formerMembers;
    private final List<Map<String, String>> infos;
    private final List<KnownCopy> known;

    /// An inventory in which no lost node was asked.
    public Inventory(ClusterSnapshot snapshot) {
        this(snapshot, Map.of());
    }

    /// @param formerMembers those that have answered at [#lostAddresses]
    public Inventory(ClusterSnapshot snapshot, Map<HostPort, FormerMember> formerMembers) {
        this.snapshot = snapshot;
        this.formerMembers = new TreeMap<>(formerMembers);
        survivors = new Survivors(snapshot);
        infos =
                snapshot.topology().nodes().stream()
                        .map(snapshot::infoOf)
                        .filter(info -> !info.isEmpty())
                        .toList();
        Map<String, KnownCopy> latest = new TreeMap<>();
        for (Map<String, String> info : infos) {
            for (KnownCopy copy : KnownCopy.of(info)) {
                latest.merge(copy.kind() + copy.place(), copy, Inventory::better);
            }
        }
        known = List.copyOf(latest.values());
    }

    /// A node that was down or has joined since knows less, so the latest time counts.
    private static KnownCopy better(KnownCopy one, KnownCopy other) {
        if (one.kind() == KnownCopy.Kind.LOST_NODE
                && wasHeardServing(one) != wasHeardServing(other)) {
            return wasHeardServing(one) ? one : other;
        }
        // A spare that has only heard of a lost replica does not know its shard.
        if (one.kind() == KnownCopy.Kind.LOST_NODE
                && one.slots().isEmpty() != other.slots().isEmpty()) {
            return one.slots().isEmpty() ? other : one;
        }
        return other.timeMs() > one.timeMs() ? other : one;
    }

    /// Only a primary that serves announces its size. Without that, the time is that of any heartbeat or of the recovery, and says nothing about writes.
    private static boolean wasHeardServing(KnownCopy lost) {
        return !lost.slots().isEmpty() && lost.keysIn(SlotSet.ALL) >= 0;
    }

    /// {@return the Unix time by the nodes' clocks}
    public long nowMs() {
        return infos.stream().mapToLong(Inventory::nowMs).max().orElse(0);
    }

    private static long nowMs(Map<String, String> info) {
        return Info.number(info, "server_time_usec", 0) / 1000;
    }

    /// {@return whether a node answers that has served or replicated since its start} It has heard of every backup.
    public boolean isUpToDate() {
        return infos.stream().anyMatch(info -> !CopyAge.of(info).fromFiles());
    }

    /// {@return where nodes were when they were declared lost, unless a member answers there now}
    public List<HostPort> lostAddresses() {
        return known(KnownCopy.Kind.LOST_NODE)
                .flatMap(copy -> Stream.ofNullable(HostPort.parse(copy.place())))
                .filter(address -> snapshot.answered(address).isEmpty())
                .toList();
    }

    /// {@return an empty node that runs, in no cluster, at the address of a lost node of these slots, or of one whose slots are not known}
    public Optional<HostPort> idleNodeFor(SlotSet slots) {
        return known(KnownCopy.Kind.LOST_NODE)
                .filter(lost -> lost.slots().isEmpty() || lost.slots().intersects(slots))
                .flatMap(lost -> Stream.ofNullable(HostPort.parse(lost.place())))
                .filter(address -> {
                    FormerMember answer = formerMembers.get(address);
                    return answer != null
                            && !answer.declaredLost()
                            && Info.keys(answer.info()) == 0;
                })
                .findFirst();
    }

    private Stream<KnownCopy> known(KnownCopy.Kind kind) {
        return known.stream().filter(copy -> copy.kind() == kind);
    }

    /// {@return the nodes that were declared lost, and have not been reset as far as is known}
    public List<Copy> lostNodes() {
        List<HostPort> addresses = lostAddresses();
        List<Copy> copies = new ArrayList<>();
        for (KnownCopy lost : known(KnownCopy.Kind.LOST_NODE).toList()) {
            HostPort address = HostPort.parse(lost.place());
            FormerMember answer = address == null ? null : formerMembers.get(address);
            if (answer == null && addresses.contains(address) && !isOfMember(address)) {
                copies.add(
                        new Copy(
                                lost.slots(),
                                Copy.Kind.LOST_NODE,
                                Copy.State.UNREACHABLE,
                                lost.place(),
                                "",
                                wasHeardServing(lost) ? lost.timeMs() : -1,
                                wasHeardServing(lost) ? lost.keysIn(lost.slots()) : -1));
            } else if (answer != null && answer.declaredLost()) {
                copies.add(
                        new Copy(
                                lost.slots(),
                                Copy.Kind.LOST_NODE,
                                Copy.State.READABLE,
                                lost.place(),
                                "",
                                CopyAge.of(answer.info()).timeMs(),
                                Info.keys(answer.info()),
                                new CoverageRules(snapshot)
                                        .ofLostNode(answer.info(), lost.slots())));
            }
        }
        return copies;
    }

    /// A member that is down is listed with its shard. It may be the lost node that has joined again.
    private boolean isOfMember(@Nullable HostPort address) {
        return snapshot.topology().nodes().stream()
                .anyMatch(node -> node.address() != null && node.address().equals(address));
    }

    /// {@return the newest backup or archive, with its keys in these slots}
    public Optional<Copy> newestStored(SlotSet slots) {
        return stored().stream()
                .max(Comparator.comparingLong(KnownCopy::timeMs))
                .map(copy -> ofStored(copy, slots));
    }

    private static Copy ofStored(KnownCopy copy, SlotSet slots) {
        Copy.Kind kind =
                copy.kind() == KnownCopy.Kind.ARCHIVE ? Copy.Kind.ARCHIVE : Copy.Kind.BACKUP;
        return copy(copy, kind, Copy.State.READABLE, slots);
    }

    /// {@return what members and former members have set aside}
    public List<Copy> setAside() {
        Map<HostPort, Map<String, String>> all = new TreeMap<>();
        formerMembers.forEach((address, node) -> all.put(address, node.info()));
        for (HostPort address : snapshot.answering(_ -> true)) {
            snapshot.answered(address).ifPresent(answer -> all.put(address, answer.info()));
        }
        List<Copy> copies = new ArrayList<>();
        all.forEach((address, info) -> {
            List<SetAsideCopy> ofNode = SetAsideCopy.of(info);
            for (SetAsideCopy kept : ofNode) {
                copies.add(
                        new Copy(
                                kept.slots(),
                                Copy.Kind.SET_ASIDE,
                                Copy.State.READABLE,
                                address.toString(),
                                kept.name(),
                                kept.dataMs(),
                                kept.keys(),
                                new CoverageRules(snapshot).of(kept, ofNode)));
            }
        });
        return copies;
    }

    /// A cluster that has lost all data has lost its role too. The reports of its agents are in another file.
    public boolean hasStandby() {
        return standbyHasLostWrites()
                || infos.stream().anyMatch(info -> FollowerNote.standbyOf(info).isPresent())
                || (infos.stream().allMatch(info -> FeedStatus.of(info).role() == Pairing.Role.NONE)
                        && ServiceStatus.of(infos)
                                .newest(ServiceReport.Service.STANDBY)
                                .isPresent());
    }

    /// {@return whether an agent has found that the standby has data that this cluster lacks}
    public boolean standbyHasLostWrites() {
        return infos.stream()
                        .anyMatch(info -> FeedStatus.of(info).answer() == PartnerAnswer.HAS_DATA)
                || ServiceStatus.of(infos).current(ServiceReport.Service.STANDBY).stream()
                        .flatMap(report -> report.problems().stream())
                        .anyMatch(problem -> problem.code() == Problem.Code.SOURCE_LACKS_WRITES);
    }

    /// {@return whether the standby may have writes that were lost at this Unix time} It has none once it follows the source again.
    public boolean standbyMayPrecede(long unixMs) {
        return hasStandby()
                && infos.stream()
                        .flatMap(info -> FollowerNote.standbyOf(info).stream())
                        .noneMatch(note -> note.untilMs() > unixMs);
    }

    /// {@return what nodes have lost in restarts, the latest first}
    public List<LostWrites> lostWrites() {
        return LostWrites.of(snapshot, setAside(), stored());
    }

    /// {@return the shards that have slots, in their order}
    public List<ShardCopies> shards() {
        List<Copy> onNodes = Stream.concat(lostNodes().stream(), setAside().stream()).toList();
        List<KnownCopy> stored = stored();
        Optional<FollowerNote> standby =
                infos.stream()
                        .flatMap(info -> FollowerNote.standbyOf(info).stream())
                        .filter(note -> note.untilMs() > 0)
                        .max(Comparator.comparingLong(FollowerNote::untilMs));
        return survivors.shards().stream()
                .map(shard -> of(shard, onNodes, stored, standby))
                .toList();
    }

    private ShardCopies of(
            Survivors.Shard shard,
            List<Copy> onNodes,
            List<KnownCopy> stored,
            Optional<FollowerNote> standby) {
        SlotSet slots = shard.primary().slots();
        List<Copy> all = new ArrayList<>();
        known(KnownCopy.Kind.LAST_SERVED)
                .filter(size ->
                        size.slots().intersects(slots) && !hasServedItsData(shard.primary()))
                .max(Comparator.comparingLong(KnownCopy::timeMs))
                .ifPresent(size ->
                        all.add(copy(size, Copy.Kind.LAST_SIZE, Copy.State.READABLE, slots)));
        List<Copy> nodes =
                shard.durability().nodes().stream().map(node -> onNode(node, slots)).toList();
        all.addAll(nodes);
        for (Copy copy : onNodes) {
            if (copy.slots().intersects(slots)
                    && (copy.isReadable()
                            || nodes.stream()
                                    .noneMatch(node -> node.place().equals(copy.place())))) {
                all.add(
                        new Copy(
                                copy.slots().intersect(slots),
                                copy.kind(),
                                copy.state(),
                                copy.place(),
                                copy.name(),
                                copy.timeMs(),
                                slots.containsAll(copy.slots()) ? copy.keys() : -1));
            }
        }
        stored.forEach(copy -> all.add(ofStored(copy, slots)));
        standby.ifPresent(note ->
                all.add(
                        new Copy(
                                slots,
                                Copy.Kind.STANDBY,
                                Copy.State.READABLE,
                                note.place(),
                                "",
                                note.untilMs(),
                                -1)));
        Copy survivor =
                nodes.stream()
                        .filter(Copy::isReadable)
                        .max(
                                Comparator.comparing(
                                                (Copy node) -> node.state() == Copy.State.READABLE)
                                        .thenComparingLong(Copy::timeMs))
                        .orElse(null);
        boolean complete =
                survivor != null
                        && survivor.state() == Copy.State.RESTARTED
                        && !shard.durability().inSync().isEmpty()
                        && survivors.knowsInSyncSet(shard.durability());
        boolean damaged =
                shard.durability().nodes().stream()
                        .map(snapshot::infoOf)
                        .anyMatch(CopyAge::awaitsRepair);
        ClusterNode best = shard.best();
        long doubtUntilMs =
                best == null ? 0 : CopyAge.doubtUntilMs(snapshot.infoOf(best), best.isPrimary());
        return new ShardCopies(shard, survivor, complete, damaged, doubtUntilMs, all);
    }

    private boolean hasServedItsData(ClusterNode primary) {
        return survivors.answers(primary) && !CopyAge.of(snapshot.infoOf(primary)).fromFiles();
    }

    private static Copy copy(KnownCopy known, Copy.Kind kind, Copy.State state, SlotSet slots) {
        return new Copy(slots, kind, state, known.place(), "", known.timeMs(), known.keysIn(slots));
    }

    private Copy onNode(ClusterNode node, SlotSet slots) {
        Map<String, String> info = snapshot.infoOf(node);
        if (!survivors.answers(node)) {
            return new Copy(
                    slots,
                    Copy.Kind.NODE,
                    survivors.mayStillRun(node) ? Copy.State.UNREACHABLE : Copy.State.DOWN,
                    node.name(),
                    "",
                    -1,
                    -1);
        }
        CopyAge age = CopyAge.of(info);
        Copy.State state =
                snapshot.isLoading(node)
                        ? Copy.State.LOADING
                        : age.fromFiles() ? Copy.State.RESTARTED : Copy.State.READABLE;
        return new Copy(
                slots,
                Copy.Kind.NODE,
                state,
                node.name(),
                "",
                CopyAge.awaitsRepair(info) ? 0 : age.timeMs(),
                state == Copy.State.LOADING ? -1 : Info.keys(info));
    }

    /// {@return the backups and archives} The one that runs has the time of its log, whose number of keys is not known.
    private List<KnownCopy> stored() {
        List<KnownCopy> stored = new ArrayList<>(known(KnownCopy.Kind.BACKUP).toList());
        List<KnownCopy> archives =
                known(KnownCopy.Kind.ARCHIVE)
                        .sorted(Comparator.comparingLong(KnownCopy::timeMs).reversed())
                        .toList();
        long logMs =
                infos.stream()
                        .filter(info -> FeedStatus.of(info).archiveLagMs() >= 0)
                        .mapToLong(info -> nowMs(info) - FeedStatus.of(info).archiveLagMs())
                        .max()
                        .orElse(0);
        for (KnownCopy archive : archives) {
            boolean runs = archive.equals(archives.getFirst()) && logMs > archive.timeMs();
            stored.add(runs ? ofUnknownSize(archive.kind(), archive.place(), logMs) : archive);
        }
        // For a backup that is in no list, the nodes know only its place and when it ended.
        BackupStatus last =
                infos.stream().map(BackupStatus::of).reduce(BackupStatus.NONE, BackupStatus::merge);
        String place = last.place().isEmpty() ? UNKNOWN_PLACE : last.place();
        if (last.madeSeconds() > 0
                && stored.stream().noneMatch(copy -> copy.place().equals(place))) {
            stored.add(ofUnknownSize(KnownCopy.Kind.BACKUP, place, last.madeSeconds() * 1000));
        }
        return stored;
    }

    private static KnownCopy ofUnknownSize(KnownCopy.Kind kind, String place, long timeMs) {
        return new KnownCopy(kind, place, timeMs, List.of(new KnownCopy.Part(SlotSet.ALL, -1)));
    }
}
