// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The promises of an untidy drill. Pure.
final class UntidyRules {
    /// What was seen of one shard's keys, as numbers of whole batches from the first on.
    ///
    /// @param recovered whether a recovery has chosen its data
    /// @param served after the recovery
    /// @param merged after the advised merges too
    /// @param named the kinds and places in the inventory of `check`, such as `lost-node 10.0.0.1:6379`
    record Outcome(int shard, boolean recovered, int served, int merged, Set<String> named) {}

    private UntidyRules() {}

    /// {@return the broken promises}
    ///
    /// @param addresses those of the plan's nodes
    static List<String> judge(UntidyPlan plan, List<String> addresses, Outcome outcome) {
        List<String> broken = new ArrayList<>();
        // Copies on nodes that answer count only if a merge has really brought their keys.
        int found = outcome.merged();
        for (int node = outcome.shard(); node < addresses.size(); node += plan.shards()) {
            UntidyPlan.Fate fate = plan.nodes().get(node);
            boolean named =
                    outcome.named().contains("lost-node " + addresses.get(node))
                            || outcome.named().contains("node " + addresses.get(node));
            if (named && fate.back() == UntidyPlan.Return.NEVER) {
                found = Math.max(found, fate.batches());
            }
        }
        for (String copy : outcome.named()) {
            found =
                    Math.max(
                            found,
                            copy.startsWith("archive ")
                                    ? UntidyPlan.BATCHES
                                    : copy.startsWith("backup ") ? plan.backupBatches() : 0);
        }
        int left = plan.batchesLeft(outcome.shard());
        if (found < left) {
            broken.add(
                    "shard %d: a copy had %d batches, but only %d are served or in a copy that check names"
                            .formatted(outcome.shard(), left, found));
        }
        if (outcome.recovered() && outcome.served() < plan.storedBatches()) {
            broken.add(
                    "shard %d: the recovery has chosen %d batches, although a backup or the archive has %d"
                            .formatted(outcome.shard(), outcome.served(), plan.storedBatches()));
        }
        return broken;
    }
}
