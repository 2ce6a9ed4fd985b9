// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.topology.Durability;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What to do next: nothing, wait, or one change. A change may be interrupted at any point; the
/// next observation of the cluster then leads to a new decision.
public sealed interface Decision {
    /// {@return what it does and why, for people}
    String text();

    /// The cluster is in its wanted state.
    record Converged() implements Decision {
        @Override
        public String text() {
            return "the cluster is as it is wanted";
        }
    }

    /// Nothing can be done, or should be done yet.
    record Wait(Advice advice) implements Decision {
        public Wait(String text) {
            this(Advice.of(text));
        }

        @Override
        public String text() {
            return advice.text();
        }
    }

    /// A member is too old for this release, so nothing is changed until an operator acts.
    record RefuseUpgrade(String why) implements Decision {
        @Override
        public String text() {
            return why + "; " + UpgradeRules.WAY;
        }
    }

    /// Forms a cluster out of blank nodes.
    record Form(List<List<HostPort>> shards) implements Decision {
        /// Copies the list.
        public Form {
            shards = List.copyOf(shards);
        }

        @Override
        public String text() {
            return "form a cluster of " + shards.size() + " shards";
        }
    }

    /// Makes shards lossless that have no slots yet, and then gives them their slots.
    ///
    /// @param shards with those of their nodes that answer
    record FinishShards(List<PlacementPlanner.Shard> shards, Durability wanted)
            implements Decision {
        /// Copies the list.
        public FinishShards {
            shards = List.copyOf(shards);
        }

        @Override
        public String text() {
            return "finish forming the cluster: " + shards.size() + " of its shards can get slots";
        }
    }

    /// Lets a node forget the cluster it was removed from, so that it can join again. It holds
    /// nothing that is needed, or was declared lost and sets its data aside first.
    record Reset(HostPort place) implements Decision {
        @Override
        public String text() {
            return "let " + place + " forget the cluster it was removed from";
        }
    }

    /// Goes on without members that took the majority with them, and whose places have other nodes now.
    record Recover(Set<NodeId> gone) implements Decision {
        /// Copies the set.
        public Recover {
            gone = Set.copyOf(gone);
        }

        @Override
        public String text() {
            return "recover without " + gone.size() + " nodes that were lost with their volumes";
        }
    }

    /// Lets a blank node join as a replica.
    ///
    /// @param gone members that were at this place before, which are forgotten first
    record JoinReplica(HostPort place, NodeId primary, List<NodeId> gone) implements Decision {
        /// Copies the list.
        public JoinReplica {
            gone = List.copyOf(gone);
        }

        @Override
        public String text() {
            return "let " + place + " join as a replica of its shard";
        }
    }

    /// Lets a blank node join as the primary of a new shard, without slots.
    record JoinPrimary(HostPort place, List<NodeId> gone) implements Decision {
        /// Copies the list.
        public JoinPrimary {
            gone = List.copyOf(gone);
        }

        @Override
        public String text() {
            return "let " + place + " join as the primary of a new shard";
        }
    }

    /// Gives the slots of a shard that lost all its copies to a blank node, so that they are served
    /// again.
    record TakeOver(HostPort place, NodeId lost) implements Decision {
        @Override
        public String text() {
            return "let "
                    + place
                    + " serve its shard without data: every copy of it was lost with its volume";
        }
    }

    /// Makes a member a replica of its shard's primary.
    record Attach(HostPort place, NodeId replica, NodeId primary) implements Decision {
        @Override
        public String text() {
            return "make " + place + " a replica of its own shard";
        }
    }

    /// Lets the cluster forget a member that is no longer wanted and owns nothing.
    record Remove(NodeId member, String name) implements Decision {
        @Override
        public String text() {
            return "let " + name + " leave the cluster";
        }
    }

    /// Moves slots, so that each wanted shard has its share and no other has any.
    record Rebalance(Map<NodeId, Double> weights, String why) implements Decision {
        /// Copies the map.
        public Rebalance {
            weights = Map.copyOf(weights);
        }

        @Override
        public String text() {
            return "move slots: " + why;
        }
    }

    /// Makes a replica the primary of its shard, without loss.
    record Promote(NodeId replica, String why) implements Decision {
        @Override
        public String text() {
            return "planned failover: " + why;
        }
    }

    /// Gives every shard the wanted durability.
    record SetDurability(Durability wanted) implements Decision {
        @Override
        public String text() {
            return "make every shard " + wanted.text();
        }
    }

    /// Puts directives into the stored configuration.
    record StoreDirectives(Map<String, String> values) implements Decision {
        /// Copies the map.
        public StoreDirectives {
            values = Map.copyOf(values);
        }

        @Override
        public String text() {
            return "store directives: " + new TreeMap<>(values);
        }
    }

    /// Takes a default `min-copies` that a plan has lowered back to 2.
    record RaiseCopies() implements Decision {
        @Override
        public String text() {
            return "return min-copies to its default of 2";
        }
    }

    /// Makes (true) or withdraws (false) declarations in the stored configuration.
    record Declare(Map<Declaration, Boolean> declarations) implements Decision {
        @Override
        public String text() {
            return "store that "
                    + declarations.entrySet().stream()
                            .map(each -> each.getKey().text(each.getValue()))
                            .collect(Collectors.joining(", and "));
        }
    }

    /// Takes directives out of the stored configuration, so that the platform's values count again.
    record RemoveDirectives(List<String> names) implements Decision {
        /// Copies the list.
        public RemoveDirectives {
            names = List.copyOf(names);
        }

        @Override
        public String text() {
            return "remove stored directives: " + String.join(", ", names);
        }
    }

    /// Restarts the process at a place.
    record Restart(HostPort place) implements Decision {
        @Override
        public String text() {
            return "restart " + place + " with its new settings";
        }
    }

    /// Ends those processes of a shard whose nodes have left the cluster.
    record DropShard(Platform.Surplus surplus) implements Decision {
        @Override
        public String text() {
            return surplus.staying() == 0
                    ? "remove shard " + surplus.shard() + ", which is empty now"
                    : "shrink shard "
                            + surplus.shard()
                            + ", whose other nodes have left the cluster";
        }
    }
}
