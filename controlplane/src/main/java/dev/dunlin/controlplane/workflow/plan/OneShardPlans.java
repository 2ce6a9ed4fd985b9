// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.ArrayList;
import java.util.List;

/// What plans must consider in a cluster that has one shard, or grows from one.
public final class OneShardPlans {
    private OneShardPlans() {}

    /// Throws [Refused] unless these nodes can fail over as one shard, or the caller accepts that two cannot.
    public static void requireVoters(
            NodeClient client, List<NodeProbe> nodes, boolean acceptNoFailover) throws Refused {
        if (nodes.size() == 2 && !acceptNoFailover) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "two nodes cannot fail over: one node alone is no majority",
                    "give three nodes, or set accept_no_failover");
        }
        String wanted = nodes.size() >= Voting.VOTERS_MIN ? Voting.ALL : Voting.PRIMARIES;
        for (NodeProbe node : nodes) {
            String own;
            try {
                own =
                        new ConfigurationCommands(client)
                                .votersAndPorts(node.address(), node.info())
                                .getOrDefault(Voting.DIRECTIVE, wanted);
            } catch (NodeException e) {
                throw new Refused(
                        Refused.Code.UNREACHABLE,
                        "no answer from " + e.text(),
                        e.adviceOr("run the command again"));
            }
            if (nodes.size() > 1 && !own.equals(wanted)) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        "one shard with "
                                + nodes.size()
                                + " nodes needs cluster-voters "
                                + wanted
                                + ", but "
                                + node.address()
                                + " has "
                                + own,
                        "start every node with cluster-voters " + wanted);
            }
        }
    }

    /// {@return what the plan does to the applications and the failover of a cluster with one or two shards}
    public static List<Advice> warnings(Plan plan, ClusterSnapshot snapshot) {
        var voting = new Voting(snapshot);
        var warnings = new ArrayList<Advice>();
        if (voting.owners().size() == 1 && !plan.moves().isEmpty()) {
            growthWarnings(snapshot, voting.owners().getFirst())
                    .forEach(text -> warnings.add(Advice.of(text)));
        }
        int leaving = plan.stepsOf(Step.ForgetNode.class).size();
        int joining =
                plan.stepsOf(Step.JoinNodes.class).stream()
                        .mapToInt(join -> join.nodes().size())
                        .sum();
        if (plan.kind() != Plan.Kind.SCALE
                && leaving != joining
                && voting.applies()
                && voting.allVote()
                && snapshot.topology().nodes().size() + joining - leaving == 2) {
            warnings.add(
                    Advice.of(
                            "two nodes remain and both vote, so the cluster stops if either fails: add a third, or ",
                            clusterctl("config set cluster-voters=primaries")));
        }
        return warnings;
    }

    private static List<String> growthWarnings(ClusterSnapshot snapshot, ClusterNode primary) {
        var warnings = new ArrayList<String>();
        long crossSlot = sum(snapshot, "cross_slot_commands");
        if (crossSlot > 0) {
            warnings.add(
                    "the nodes have counted "
                            + crossSlot
                            + " commands with keys of several slots; such commands fail with CROSSSLOT once slots move");
        }
        if (sum(snapshot, "primary_port_clients") > 0) {
            warnings.add(
                    "clients use the primary port; once slots move, they get MOVED errors unless they are cluster clients on the ordinary port");
        }
        List<String> databases =
                snapshot.infoOf(primary).keySet().stream()
                        .filter(name -> name.matches("db[1-9]\\d*"))
                        .sorted()
                        .toList();
        if (!databases.isEmpty()) {
            warnings.add(
                    "there are keys in "
                            + String.join(", ", databases)
                            + "; the new nodes need these databases too, and most cluster clients use only database 0");
        }
        return warnings;
    }

    private static long sum(ClusterSnapshot snapshot, String field) {
        return snapshot.topology().nodes().stream()
                .mapToLong(node -> Info.number(snapshot.infoOf(node), field, 0))
                .sum();
    }
}
