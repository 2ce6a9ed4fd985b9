// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /// The cluster's keys at one time.
    ///
    /// @param deleted the keys whose deletion the cluster has applied
    record Contents(Map<String, String> values, Set<String> deleted) {}

    /// What the preview of a merge has said. A count that it has not given is 0.
    record Preview(long added, long overwritten, boolean warnsOfDeletedKeys) {
        /// A dry run cannot read the memory of a lost node. The merge then shows the counts before it asks.
        static Preview of(JsonNode dryRun, JsonNode merge) {
            boolean unread =
                    dryRun.at("/spec/copy/metadata/name").asText().equals("memory")
                            && dryRun.at("/preview/added/accuracy").asText().equals("unknown");
            JsonNode counted = unread ? merge : dryRun;
            return new Preview(
                    counted.at("/preview/added/count").asLong(),
                    counted.at("/preview/overwritten/count").asLong(),
                    dryRun.at("/preview/warnings").toString().contains("deleted"));
        }
    }

    private UntidyRules() {}

    /// {@return the promises that an advised merge has broken}
    ///
    /// @param comparable whether offsets can show that the cluster has all writes of the copy
    static List<String> judgeMerge(
            Contents before, Preview preview, Contents after, boolean comparable) {
        List<String> broken = new ArrayList<>();
        List<String> added =
                after.values().keySet().stream()
                        .filter(key -> !before.values().containsKey(key))
                        .toList();
        List<String> revived = added.stream().filter(before.deleted()::contains).toList();
        long changed =
                before.values().entrySet().stream()
                        .filter(old -> !after.values().entrySet().contains(old))
                        .count();
        if (added.size() > preview.added() || changed > preview.overwritten()) {
            broken.add(
                    "a merge has added %d keys and changed %d, but its preview said %d and %d"
                            .formatted(
                                    added.size(), changed, preview.added(), preview.overwritten()));
        }
        if (!revived.isEmpty() && !preview.warnsOfDeletedKeys()) {
            broken.add("a merge has brought back deleted keys without a warning: " + revived);
        }
        if (!revived.isEmpty() && revived.equals(added) && comparable) {
            broken.add("an advised merge has brought back only deleted keys: " + revived);
        }
        return broken;
    }

    /// {@return what was said wrongly about a shard that lacks batches} It has a deleted key and an older value again.
    ///
    /// @param warned whether a plan has named a loss in its slots
    /// @param possibleLosses that detail of each of its events
    static List<String> judgeLoss(Outcome outcome, boolean warned, List<Boolean> possibleLosses) {
        List<String> broken = new ArrayList<>();
        if (outcome.served() == UntidyPlan.BATCHES) {
            return broken;
        }
        String loss =
                "shard %d has gone back to %d batches, but "
                        .formatted(outcome.shard(), outcome.served());
        if (outcome.recovered() && !warned) {
            broken.add(loss + "no plan has warned of it");
        }
        if (!possibleLosses.isEmpty() && !possibleLosses.contains(true)) {
            broken.add(loss + "its events say that nothing was lost");
        }
        return broken;
    }

    /// {@return what is wrong if a shard serves without batches that the last backup has}
    ///
    /// @param reported whether `check` has had `DATA_LOST` for one of its nodes
    /// @param kept whether that backup has outlasted two runs of `backup --keep 1`
    /// @param restored how many batches it serves after the advised restore; -1 if none was advised
    static List<String> judgeBackedUp(
            Outcome outcome, int backupBatches, boolean reported, boolean kept, int restored) {
        List<String> broken = new ArrayList<>();
        if (outcome.served() >= backupBatches) {
            return broken;
        }
        String loss = "shard %d lacks batches that a backup has, but ".formatted(outcome.shard());
        if (!reported) {
            broken.add(loss + "check does not report DATA_LOST");
        }
        if (!kept) {
            broken.add(loss + "retention has deleted that backup");
        }
        if (restored >= 0 && restored < backupBatches) {
            broken.add(loss + "the advised restore has not brought them back");
        }
        return broken;
    }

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
