// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The terms of nodes as primaries, as seen from outside. A term ends when the node is replaced by a replica of its shard.
///
/// Polls can miss the time in which it was a replica. A higher epoch of another primary of the shard proves the replacement too.
///
/// Unless nodes sync their files before they acknowledge, a term also ends when the node's process is killed or ends by itself.
public final class Terms {
    /// The faults that kill their nodes. clusterctl restarts a node cleanly, which must lose nothing.
    private static final Pattern CRASH =
            Pattern.compile("(?!clusterctl-|kill-control-plane).*(kill|restart|power-cut).*");

    /// This fault kills its node at some moment of the heal.
    private static final String KILLS_IN_HEAL = "file-running";

    private final Map<String, NavigableSet<Long>> ends = new HashMap<>();
    private final Map<String, String> shards = new HashMap<>();
    private final List<String> promoted = new ArrayList<>();
    private final Set<String> demoted = new LinkedHashSet<>();

    /// Every observation of a node that led a shard.
    private final List<Role> primaries;

    /// What a node has answered to a poll.
    private record Role(String node, String shard, String name, long epoch, long timeNs) {
        static Role of(Event event) {
            String[] parts = String.valueOf(event.value()).split(":", -1);
            long epoch = parts.length > 1 ? Long.parseLong(parts[1]) : 0;
            return new Role(
                    event.key(), String.valueOf(event.detail()), parts[0], epoch, event.timeNs());
        }

        boolean isPrimary() {
            return name.equals("primary");
        }

        boolean isReplica() {
            return name.equals("replica");
        }
    }

    public Terms(History history) {
        List<Role> roles = history.observed(Event.ROLE).stream().map(Role::of).toList();
        primaries = roles.stream().filter(Role::isPrimary).toList();
        Map<String, Role> last = new HashMap<>();
        for (Role role : roles) {
            shards.put(role.node, role.shard);
            Role before = role.name.equals(Event.SILENT) ? null : last.put(role.node, role);
            if (before != null) {
                change(before, role);
            }
        }
        // A node that stays down is never seen as a replica.
        last.values().stream()
                .filter(role -> !role.isReplica() && laterPrimaries(role).findAny().isPresent())
                .forEach(role -> end(role.node, history.endNs()));
        if (!history.header().syncsAlways()) {
            history.observed(Event.EXIT).forEach(exit -> end(exit.key(), exit.timeNs()));
            for (FaultSpan fault : history.faults()) {
                if (fault.effective() && CRASH.matcher(fault.name()).matches()) {
                    fault.nodes().forEach(node -> end(node, fault.injectedNs()));
                } else if (fault.name().equals(KILLS_IN_HEAL)) {
                    history.observed(Event.ROLE).stream()
                            .filter(role ->
                                    Event.SILENT.equals(role.value())
                                            && fault.nodes().contains(role.key())
                                            && fault.overlaps(role.timeNs(), role.timeNs()))
                            .forEach(role -> end(role.key(), role.timeNs()));
                }
            }
        }
    }

    /// {@return the replicas that became primaries, once for each failover}
    public List<String> promoted() {
        return promoted;
    }

    /// {@return the primaries that became replicas}
    public Set<String> demoted() {
        return demoted;
    }

    /// {@return when the term in which the operation was sent was seen to have ended; [Operation#OPEN] if it never did}
    long endNs(Operation operation) {
        NavigableSet<Long> times = ends.get(operation.node());
        Long end = times == null ? null : times.ceiling(operation.invokeNs());
        return end == null ? Operation.OPEN : end;
    }

    String shardOf(String node) {
        return shards.getOrDefault(node, node);
    }

    private void change(Role before, Role now) {
        if (before.isReplica()) {
            if (now.isPrimary()) {
                promoted.add(now.node);
            }
        } else if (now.isReplica()) {
            demoted.add(now.node);
            end(now.node, now.timeNs);
        } else if (now.isPrimary()) {
            laterPrimaries(before)
                    .filter(other -> other.epoch < now.epoch)
                    .findFirst()
                    .ifPresent(other -> returned(before, other, now));
        }
    }

    /// The node was replaced by `other`, and was elected again. It may have served in its new term before that was seen.
    private void returned(Role before, Role other, Role now) {
        promoted.add(now.node);
        demoted.add(now.node);
        end(now.node, Math.clamp(other.timeNs, before.timeNs, now.timeNs));
        end(now.node, now.timeNs);
    }

    /// {@return the other primaries of the shard that had a higher epoch}
    private Stream<Role> laterPrimaries(Role role) {
        return primaries.stream()
                .filter(other ->
                        other.shard.equals(role.shard)
                                && !other.node.equals(role.node)
                                && other.epoch > role.epoch);
    }

    private void end(String node, long timeNs) {
        ends.computeIfAbsent(node, _ -> new TreeSet<>()).add(timeNs);
    }
}
