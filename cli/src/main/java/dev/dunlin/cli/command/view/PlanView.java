// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.ShardChange;
import dev.dunlin.controlplane.v1.ShardCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// A plan as text for people.
public final class PlanView {
    private static final int RANGES_MAX = 6;

    private PlanView() {}

    static String render(Plan plan) {
        return render(plan, 0);
    }

    /// @param slotsPerSecondMax the limit that the plan is to run with; 0 for none
    public static String render(Plan plan, int slotsPerSecondMax) {
        var text = new StringBuilder();
        text.append("PLAN ")
                .append(Words.kind(plan.getKind()))
                .append("   hash ")
                .append(plan.getHash())
                .append("   topology ")
                .append(plan.getFingerprint());
        ClusterTag cluster = ClusterLabel.tag(plan.getCluster());
        text.append(cluster.isKnown() ? "   cluster " + cluster.label() : "").append('\n');
        if (plan.getStepsCount() == 0) {
            return text.append(hasLoad(plan) ? shards(plan) : "")
                    .append("Nothing to do.\n")
                    .append(warnings(plan))
                    .toString();
        }
        var moves = new Table("MOVE", "FROM", "TO", "SLOTS", "WHICH");
        int number = 0;
        for (var move : plan.getMovesList()) {
            moves.row(
                    "m-" + ++number,
                    move.getSourceAddress(),
                    move.getTargetAddress(),
                    move.getSlotCount(),
                    Words.rangesShort(move.getSlotsList(), RANGES_MAX));
        }
        if (!moves.isEmpty()) {
            text.append(moves.render());
            text.append(shards(plan));
            text.append("Moves ")
                    .append(Words.count(plan.getSlotsToMove(), "slot"))
                    .append(" with ")
                    .append(Words.count(plan.getKeysToMove(), "key"))
                    .append(size(plan, slotsPerSecondMax))
                    .append(" while clients keep working.\n");
        }
        text.append(
                        plan.getInventoryCount() > 0
                                ? InventoryView.render(plan.getInventoryList())
                                : copies(plan))
                .append("Steps\n");
        int step = 0;
        for (String words : plan.getStepsList()) {
            text.append(String.format("  %2d. %s%n", ++step, Words.printable(words)));
        }
        return text.append(warnings(plan)).toString();
    }

    public static String warnings(Plan plan) {
        return plan.getWarningsList().stream()
                .map(warning -> "Warning: " + Words.printable(warning) + "\n")
                .collect(Collectors.joining());
    }

    /// {@return nothing if the plan has no estimate}
    private static String size(Plan plan, int slotsPerSecondMax) {
        double seconds =
                Math.max(
                        plan.getEtaSeconds(),
                        slotsPerSecondMax > 0
                                ? (double) plan.getSlotsToMove() / slotsPerSecondMax
                                : 0);
        return plan.getEtaSeconds() == 0
                ? ""
                : " (about "
                        + Words.bytes(plan.getBytesToMove())
                        + ", ETA "
                        + Words.duration(Math.max(1, seconds))
                        + ")";
    }

    private static String copies(Plan plan) {
        var table = new Table("SLOTS", "NODE", "KEYS", "EPOCH", "OFFSET", "COPY");
        for (ShardCopy copy : plan.getCopiesList()) {
            String state =
                    (copy.getInSync() ? "in sync, " : "")
                            + (copy.getChosen() ? "chosen" : "follows");
            if (copy.getAnswers()) {
                table.row(
                        copy.getSlots(),
                        copy.getNode(),
                        copy.getKeys(),
                        copy.getEpoch() < 0 ? "-" : copy.getEpoch(),
                        copy.getOffset(),
                        state);
            } else {
                table.row(copy.getSlots(), copy.getNode(), "unknown", "-", "-", "down");
            }
        }
        return table.isEmpty() ? "" : table.render();
    }

    private static boolean hasLoad(Plan plan) {
        return plan.getMetric() != LoadMetric.LOAD_METRIC_UNSPECIFIED;
    }

    private static String shards(Plan plan) {
        String metric = Words.metric(plan.getMetric()).toUpperCase(Locale.ROOT);
        var table =
                hasLoad(plan)
                        ? new Table("SHARD", "SLOTS NOW", "AFTER", metric + " NOW", "AFTER")
                        : new Table("SHARD", "SLOTS NOW", "AFTER");
        for (ShardChange shard : plan.getShardsList()) {
            var cells =
                    new ArrayList<Object>(
                            List.of(
                                    shard.getPrimaryAddress(),
                                    shard.getSlotsBefore(),
                                    shard.getSlotsAfter()));
            if (hasLoad(plan)) {
                cells.addAll(
                        List.of(
                                load(plan.getMetric(), shard.getLoadBefore()),
                                load(plan.getMetric(), shard.getLoadAfter())));
            }
            table.row(cells.toArray());
        }
        return table.isEmpty() ? "" : table.render();
    }

    private static String load(LoadMetric metric, double load) {
        return switch (metric) {
            case LOAD_METRIC_MEMORY -> Words.bytes(Math.round(load));
            case LOAD_METRIC_CPU -> Words.percent(load);
            case LOAD_METRIC_OPS, LOAD_METRIC_UNSPECIFIED, UNRECOGNIZED ->
                    Long.toString(Math.round(load));
        };
    }
}
