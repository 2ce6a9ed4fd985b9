// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps clients away from the slots that a restore replaces, on all nodes of the target (ADR 58).
///
/// Thread: the caller's.
public final class RestoreHold {
    /// A replica that is frozen must not stop a restore.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    /// How long a release waits for a replica whose offset does not rise.
    private static final Duration STALL_MAX = Duration.ofSeconds(15);

    private static final Duration POLL_PERIOD = Duration.ofMillis(20);

    private final Servers servers;
    private final Progress progress;

    /// The nodes that answer.
    private final Map<HostPort, ServerInfo> nodes = new LinkedHashMap<>();

    private final List<HostPort> primaries;
    private boolean possible;

    /// Asks the nodes, and changes nothing. It throws if they could hold slots, but cannot be reached or do not allow it.
    public RestoreHold(Target target, Progress progress) throws IOException {
        this.servers = target.servers();
        this.progress = progress;
        servers.requireNodes("a restore blocks the clients of every node");
        primaries = target.shards().stream().map(Shard::address).toList();
        possible = target.isCluster();
        for (HostPort primary : primaries) {
            nodes.put(primary, servers.ask(primary, Link::info));
        }
        possible &=
                nodes.values().stream()
                        .allMatch(info -> info.fields().containsKey(SlotHold.SERIAL_FIELD));
        for (HostPort primary : possible ? primaries : List.<HostPort>of()) {
            if (!servers.ask(primary, Probes::mayHoldSlots)) {
                throw new BackupException(
                        BackupException.Kind.DENIED,
                        "a restore blocks the clients of every node, but "
                                + primary
                                + " does not allow that to the user "
                                + servers.user(),
                        "give the user +cluster|durability +multi +discard, or use --merge, which blocks no client");
            }
        }
        try (Servers impatient = servers.impatient(SILENCE_MAX)) {
            for (HostPort node : possible ? servers.members() : List.<HostPort>of()) {
                try {
                    nodes.putIfAbsent(node, impatient.ask(node, Link::info));
                } catch (BackupException e) {
                    warnOfUnheld(node, e);
                }
            }
        }
    }

    private void warnOfUnheld(HostPort node, BackupException why) {
        progress.note(
                "warning: clients of "
                        + node
                        + " may see the restore while it runs: "
                        + why.getMessage());
    }

    /// {@return whether all primaries can hold slots}
    public boolean isPossible() {
        return possible;
    }

    /// {@return whether a hold hides a log too} A Redis or Valkey replica would serve its clients, and send keyspace notifications.
    public boolean hidesLog() {
        return possible
                && nodes.values().stream()
                        .allMatch(info -> info.fields().containsKey(SlotHold.SERIAL_FIELD));
    }

    /// {@return whether an archive or a standby follows the target}
    public boolean isFollowed() {
        return nodes.values().stream()
                .map(info -> FeedStatus.of(info.fields()))
                .anyMatch(feed -> feed.archiveLagMs() >= 0 || feed.role() == Pairing.Role.ACTIVE);
    }

    private SlotHold newest() {
        return nodes.values().stream()
                .map(info -> SlotHold.of(info.fields()))
                .reduce(SlotHold.NONE, (one, other) -> other.isNewerThan(one) ? other : one);
    }

    /// Throws if an interrupted command holds slots that would not be replaced now.
    public static void requireNone(Target target, SlotSet replaced) throws IOException {
        for (Shard shard : target.shards()) {
            Map<String, String> info = target.servers().info(shard).fields();
            SlotSet held = SlotHold.of(info).slots().intersect(shard.slots());
            if (!replaced.containsAll(held)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the slots "
                                + held
                                + " of the target are held by "
                                + commandName(
                                        SlotHold.isOfRestore(info) ? "restore" : "recover --from")
                                + ", which is running or was interrupted",
                        Advice.of(
                                "let that command finish, or run it again; ",
                                clusterctl("check"),
                                " has the details"));
            }
        }
    }

    /// {@return the serial of the new hold} If a primary refuses, the slots are released, unless they were held before.
    public long take(SlotSet slots) throws IOException {
        long serial = newest().serial() + 1;
        try (Servers impatient = servers.impatient(SILENCE_MAX)) {
            for (var node : nodes.entrySet()) {
                Map<String, String> info = node.getValue().fields();
                try {
                    if (info.containsKey(SlotHold.SERIAL_FIELD)) {
                        impatient.ask(
                                node.getKey(),
                                link ->
                                        link.call(
                                                "CLUSTER",
                                                "DURABILITY",
                                                "HOLD-SLOTS",
                                                serial,
                                                slots,
                                                SlotHold.RESTORE));
                    }
                } catch (BackupException e) {
                    if (primaries.contains(node.getKey())) {
                        undo(serial, e);
                        throw e;
                    }
                    warnOfUnheld(node.getKey(), e);
                }
            }
        }
        return serial;
    }

    /// Releases slots whose keys have not changed.
    public void undo(long serial, BackupException cause) {
        try {
            if (newest().slots().isEmpty()) {
                release(servers, List.of(), serial, progress);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
            progress.note(
                    Advice.of(
                            "warning: slots may still be held; run ",
                            clusterctl("check"),
                            ": " + e.getMessage()));
        }
    }

    /// Lets clients use the slots. The owners come first, so a node that fails after them only leaves a finding.
    public static void release(Servers servers, List<Shard> owners, long serial, Progress progress)
            throws IOException {
        progress.begin("releasing the slots", 0);
        try (Servers impatient = servers.impatient(SILENCE_MAX)) {
            for (Shard shard : owners) {
                for (HostPort replica : servers.replicas(shard)) {
                    awaitReplica(impatient, replica, servers.info(shard).offset(), progress);
                }
            }
            for (Shard shard : owners) {
                release(servers, shard.address(), serial);
            }
            for (HostPort node : servers.members()) {
                try {
                    release(impatient, node, serial);
                } catch (BackupException e) {
                    progress.note(
                            Advice.of(
                                    "warning: " + node + " still holds the slots, until you run ",
                                    clusterctl("recover"),
                                    ": " + e.getMessage()));
                }
            }
        }
    }

    private static void release(Servers servers, HostPort node, long serial) throws IOException {
        if (servers.ask(node, Link::info).fields().containsKey(SlotHold.SERIAL_FIELD)) {
            servers.ask(node, link -> link.call("CLUSTER", "DURABILITY", "HOLD-SLOTS", serial, ""));
        }
    }

    /// A replica that lags would show its readers the end of the load.
    private static void awaitReplica(
            Servers servers, HostPort replica, long goal, Progress progress) throws IOException {
        long offset = -1;
        long movedNs = System.nanoTime();
        String why = "its offset does not rise";
        try {
            while (System.nanoTime() - movedNs < STALL_MAX.toNanos()) {
                ServerInfo info = servers.ask(replica, Link::info);
                if (info.text("master_link_status").equals("up") && info.offset() > offset) {
                    offset = info.offset();
                    movedNs = System.nanoTime();
                }
                if (offset >= goal) {
                    return;
                }
                Parallel.pause(POLL_PERIOD);
            }
        } catch (BackupException e) {
            why = String.valueOf(e.getMessage());
        }
        progress.note(
                "warning: the replica "
                        + replica
                        + " may show other data until it has caught up: "
                        + why);
    }
}
