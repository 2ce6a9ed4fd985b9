// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ItemText;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// What must hold for every change of the stored configuration. It is checked for the plan, and again whenever the step starts.
///
/// Thread: the caller's; it asks the nodes and blocks.
public record ConfigurationPreconditions(
        ConfigurationCommands commands, Round round, ClusterSnapshot snapshot) {
    static final ConfigItem APPEND_ONLY = new ConfigItem(ConfigItem.Kind.SETTING, "appendonly");

    /// {@return the newest version on any member}
    public StoredConfiguration newest() throws NodeException {
        Optional<ClusterNode> node =
                snapshot.topology().nodes().stream()
                        .filter(each -> version(each) > 0)
                        .max(Comparator.comparingLong(this::version));
        return node.isEmpty()
                ? StoredConfiguration.EMPTY
                : commands.stored(Objects.requireNonNull(node.get().address()));
    }

    private long version(ClusterNode node) {
        return Info.configurationVersion(snapshot.infoOf(node));
    }

    /// Throws [Refused] unless the cluster can change from `before` to `next` now.
    ///
    /// @return for each node that has accepted it, what [ConfigurationCommands#check] returns
    public Map<HostPort, Map<ConfigItem, String>> require(
            StoredConfiguration before, StoredConfiguration next) throws Refused {
        if (next.text().length() > StoredConfiguration.BYTES_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the stored configuration would be larger than "
                            + (StoredConfiguration.BYTES_MAX >> 20)
                            + " MiB",
                    Advice.of(
                            "to load a large library without storing it, pipe its file into ",
                            clusterctl("call --primaries --stdin FUNCTION LOAD REPLACE")));
        }
        BusSecretPlans.requireAllCanTake(snapshot, before, next);
        var failures = new TreeMap<HostPort, NodeException>();
        Map<HostPort, Map<ConfigItem, String>> previews = previews(next, failures);
        for (NodeException failure : failures.values()) {
            if (!failure.isTransient()) {
                throw refusal(failure);
            }
        }
        if (!isQuorum(previews.keySet())) {
            throw new Refused(
                    failures.isEmpty() ? Refused.Code.PRECONDITION : Refused.Code.UNREACHABLE,
                    withoutQuorum(previews.keySet()),
                    Advice.of(
                            "start them again, or ",
                            clusterctl("remove-node NODE"),
                            "; until then, ",
                            clusterctl("call COMMAND"),
                            " changes the nodes that answer"));
        }
        if (ShardDurability.anyHasRecord(snapshot) && !keepsAof(before, next, previews)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "lossless mode needs appendonly yes"
                            + (next.value(APPEND_ONLY).isPresent()
                                    ? ""
                                    : ", and a node may not have that in its own files"),
                    clusterctl("durability async"));
        }
        return previews;
    }

    private boolean keepsAof(
            StoredConfiguration before,
            StoredConfiguration next,
            Map<HostPort, Map<ConfigItem, String>> previews) {
        if (!next.changedSince(before).contains(APPEND_ONLY)) {
            return true;
        }
        return next.value(APPEND_ONLY)
                .map("yes"::equalsIgnoreCase)
                .orElseGet(() -> allWouldHave(APPEND_ONLY, "yes", previews));
    }

    /// {@return whether every member has said that it would have this value}
    private boolean allWouldHave(
            ConfigItem item, String value, Map<HostPort, Map<ConfigItem, String>> previews) {
        return away(previews.keySet()).isEmpty()
                && previews.values().stream().allMatch(values -> value.equals(values.get(item)));
    }

    /// {@return what [ConfigurationCommands#check] returns for each member that answers and accepts `next`}
    ///
    /// @param failures gets the errors of the others
    public Map<HostPort, Map<ConfigItem, String>> previews(
            StoredConfiguration next, Map<HostPort, NodeException> failures) {
        var failed = new ConcurrentHashMap<HostPort, NodeException>();
        var previews =
                new TreeMap<>(
                        round.<Map<ConfigItem, String>>ask(
                                snapshot.answering(node -> version(node) >= 0),
                                node -> {
                                    try {
                                        return commands.check(node, next);
                                    } catch (NodeException e) {
                                        failed.put(node, e);
                                        return Map.of();
                                    }
                                }));
        previews.keySet().removeAll(failed.keySet());
        failures.putAll(failed);
        return previews;
    }

    public void requireAllCanStore() throws Refused {
        for (ClusterNode node : snapshot.topology().nodes()) {
            if (snapshot.answerOf(node).isPresent() && version(node) < 0) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name() + " runs Redis or Valkey, which cannot store the configuration",
                        Advice.of(
                                "replace that node with a Dunlin node, or use ",
                                clusterctl("call COMMAND")));
            }
        }
    }

    /// {@return the members that are not among `reached`}
    public List<ClusterNode> away(Collection<HostPort> reached) {
        Set<HostPort> addresses = Set.copyOf(reached);
        return snapshot.topology().nodes().stream()
                .filter(node ->
                        snapshot.answerOf(node).isEmpty() || !addresses.contains(node.address()))
                .toList();
    }

    /// {@return whether the other members cannot make a change of their own} Exactly half of the members are enough if they include most
    /// primaries with slots.
    public boolean isQuorum(Collection<HostPort> reached) {
        List<ClusterNode> members = snapshot.topology().nodes();
        List<ClusterNode> away = away(reached);
        return 2 * away.size() < members.size()
                || (2 * away.size() == members.size() && 2 * owners(away) < owners(members));
    }

    private static long owners(List<ClusterNode> nodes) {
        return nodes.stream().filter(node -> !node.slots().isEmpty()).count();
    }

    public String withoutQuorum(Collection<HostPort> reached) {
        return "a change needs a majority of the nodes, and there is no answer from "
                + ItemText.nodes(away(reached).stream().map(ClusterNode::name).toList());
    }

    /// {@return the refusal of a plan that was made for another version}
    public static Refused stale(long versionBefore, long versionNow) {
        return new Refused(
                Refused.Code.STALE_PLAN,
                "the stored configuration has changed since the plan was made (it had version "
                        + versionBefore
                        + ", it has version "
                        + versionNow
                        + ")",
                Advice.of(clusterctl("config get --all"), " (then make a new plan)"));
    }

    public static Refused refusal(NodeException e) {
        if (e.reason() == NodeException.Reason.DENIED) {
            return Refused.denied(e);
        }
        return e.isTransient()
                ? new Refused(
                        Refused.Code.UNREACHABLE, "no answer from " + e.text(), clusterctl("check"))
                : new Refused(
                        Refused.Code.INVALID,
                        "refused by " + e.text().replaceFirst(": ERR ", ": "),
                        "correct it and try again");
    }
}
