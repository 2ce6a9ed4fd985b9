// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.BusHistory.Absence;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Remembers when other nodes fell silent, failed and came back. It only watches: no rule of the cluster depends on it.
///
/// An absence begins long before a suspicion, because a control plane may ask about a silent node before the node timeout has passed.
final class Absences {
    /// How many of those that have ended are kept, and how many of the others are shown.
    static final int KEPT_MAX = 32;

    private static final long SILENCE_MS_MAX = 1000;

    /// A shorter wait for a PONG is forgotten unless it has led to a suspicion, so that it does not displace a failure.
    private static final long MEMORABLE_WAIT_MS = 3000;

    /// A node that has owned slots during its absence.
    ///
    /// @param certain whether its slots are known to be unserved, because it has failed or its process is gone
    record Owner(NodeId id, int slots, long sinceMs, boolean certain) {}

    private static final class Ongoing {
        final long number;
        final long sinceMs;
        long failedMs = BusHistory.NEVER;
        boolean gone;
        boolean memorable;

        /// Its slots at the last tick. It may fail and be replaced between two ticks.
        int slots;

        Ongoing(long number, long sinceMs) {
            this.number = number;
            this.sinceMs = sinceMs;
        }

        Absence of(NodeId node, long backMs) {
            return new Absence(number, node, sinceMs, failedMs, backMs);
        }
    }

    private final Core core;
    private final LongSupplier numbers;
    private final TreeMap<NodeId, Ongoing> ongoing = new TreeMap<>();
    private final ArrayDeque<Absence> ended = new ArrayDeque<>();

    /// Null after a change.
    private @Nullable List<Absence> latest;

    Absences(Core core, LongSupplier numbers) {
        this.core = core;
        this.numbers = numbers;
    }

    /// {@return the absent nodes that have owned slots since the last tick}
    List<Owner> tick() {
        if (ongoing.keySet().removeIf(id -> core.table.find(id) == null)) {
            latest = null;
        }
        var owners = new ArrayList<Owner>();
        for (Node node : core.table.nodes()) {
            Ongoing absence = ongoing.get(node.id());
            if (absence == null && isMissing(node)) {
                absence = begin(node);
            }
            if (absence == null) {
                continue;
            }
            update(absence, node);
            if (isBack(absence, node)) {
                end(absence, node);
            } else if (absence.slots > 0) {
                boolean certain = absence.gone || absence.failedMs != BusHistory.NEVER;
                owners.add(new Owner(node.id(), absence.slots, absence.sinceMs, certain));
            }
            absence.slots = node.slotCount();
        }
        return owners;
    }

    /// Of a node that has not answered since we started, we cannot say when it left.
    private boolean isMissing(Node node) {
        if (node.pings.answeredMs == 0 || node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
            return false;
        }
        long limitMs = Math.min(SILENCE_MS_MAX, core.config.nodeTimeoutMs() / 2);
        long silentMs = core.nowMs - node.pings.lastMessageMs;
        // We seldom ping our replicas, but they ping us.
        boolean missesHeartbeat =
                node.primary == core.myself()
                        && silentMs >= core.config.heartbeatIntervalMs() + limitMs;
        return isGone(node) || missesHeartbeat || Math.min(silentMs, waitMs(node)) >= limitMs;
    }

    private long waitMs(Node node) {
        return node.pings.pingSentMs == 0 ? 0 : core.nowMs - node.pings.pingSentMs;
    }

    private static boolean isGone(Node node) {
        return node.links.refusedConnects > 0
                && node.links.inbound == null
                && node.links.lastRefusedMs > node.pings.lastMessageMs;
    }

    /// When a process ends, we reconnect at once, and that counts as a ping. Its last message may be much older.
    private Ongoing begin(Node node) {
        long heardMs = node.pings.lastMessageMs;
        var absence =
                new Ongoing(
                        numbers.getAsLong(),
                        isGone(node) ? Math.max(heardMs, node.pings.pingSentMs) : heardMs);
        absence.slots = node.slotCount();
        ongoing.put(node.id(), absence);
        latest = null;
        return absence;
    }

    private void update(Ongoing absence, Node node) {
        if (absence.failedMs == BusHistory.NEVER && node.failure.failedAtMs >= absence.sinceMs) {
            absence.failedMs = node.failure.failedAtMs;
            latest = null;
        }
        absence.gone |= isGone(node);
        absence.memorable |=
                absence.gone
                        || absence.failedMs != BusHistory.NEVER
                        || node.isSuspected()
                        || waitMs(node) >= MEMORABLE_WAIT_MS;
    }

    /// A stuck node breaks its silence to declare itself failed.
    private static boolean isBack(Ongoing absence, Node node) {
        return node.pings.lastMessageMs > absence.sinceMs
                && node.pings.lastMessageMs != node.failure.declaredFailedMs;
    }

    private void end(Ongoing absence, Node node) {
        ongoing.remove(node.id());
        latest = null;
        if (absence.memorable) {
            if (ended.size() == KEPT_MAX) {
                ended.removeFirst();
            }
            ended.addLast(absence.of(node.id(), node.pings.lastMessageMs));
        }
    }

    /// {@return the latest that have ended, and the latest that have not}
    List<Absence> latest() {
        if (latest != null) {
            return latest;
        }
        var all = new ArrayList<>(ended);
        ongoing.entrySet().stream()
                .map(entry -> entry.getValue().of(entry.getKey(), BusHistory.NEVER))
                .sorted(Comparator.comparingLong(Absence::number).reversed())
                .limit(KEPT_MAX)
                .forEach(all::add);
        latest = List.copyOf(all);
        return latest;
    }

    void forget() {
        ended.clear();
        latest = null;
    }
}
