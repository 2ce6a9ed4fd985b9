// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.drill.Advice;
import dev.dunlin.chaos.nemesis.Clusterctl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Does only what `clusterctl check` and the errors of its commands advise. It does not know the disaster.
///
/// Thread: the drill's.
final class UntidyOperator {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Pattern CANCEL =
            Pattern.compile("clusterctl workflow cancel (wf-\\d+), then");

    private static final Pattern STOP = Pattern.compile("repair the network, or stop (\\S+)$");

    /// The slots whose data a recovery has chosen.
    final BitSet recovered = new BitSet();

    /// The advised commands that were run.
    final List<String> commands = new ArrayList<>();

    private final Clusterctl clusterctl;
    private final Harms harms;
    private int interruptMs;

    /// The node that the last check has advised to stop if nothing changes.
    private String toStop = "";

    UntidyOperator(Clusterctl clusterctl, Harms harms, int interruptMs) {
        this.clusterctl = clusterctl;
        this.harms = harms;
        this.interruptMs = interruptMs;
    }

    /// {@return whether the cluster has come to serve}
    boolean attend(BooleanSupplier serves) {
        return Cluster.await(
                LIMIT,
                Duration.ZERO,
                () -> Cluster.await(PAUSE, PAUSE.dividedBy(4), serves) || followAdvice());
    }

    /// {@return false, because only clients can tell that the cluster serves}
    private boolean followAdvice() {
        String findings = clusterctl.run(List.of("check", "-o", "json")).output();
        Matcher stop =
                STOP.matcher(Advice.document(findings).at("/status/findings/0/note").asText());
        String named = stop.find() ? stop.group(1) : "";
        if (!named.isEmpty() && named.equals(toStop)) {
            commands.add("stop");
            harms.stopAt(named);
        }
        toStop = named;
        List<String> command = Advice.parse(findings).commandWith(harms::spare);
        if (command.isEmpty()) {
            return false;
        }
        Clusterctl.Result plan = clusterctl.run(with(command, "--dry-run", "-o", "json"));
        if (plan.isDone()) {
            harms.letReturn(UntidyPlan.Return.DURING);
            run(with(command, "--yes", "--timeout", "90"), Advice.document(plan.output()));
            return false;
        }
        Matcher cancel = CANCEL.matcher(plan.output());
        if (cancel.find()) {
            clusterctl.run(List.of("workflow", "cancel", cancel.group(1)));
        }
        return false;
    }

    private void run(List<String> command, JsonNode plan) {
        commands.add(
                command.getFirst()
                        + (command.contains("--from")
                                ? " --from"
                                : command.contains("--accept-data-loss")
                                        ? " --accept-data-loss"
                                        : ""));
        if (interruptMs > 0) {
            clusterctl.interrupt(command, Duration.ofMillis(interruptMs));
            interruptMs = 0;
            return;
        }
        Clusterctl.Result result = clusterctl.run(command);
        // Nodes that have returned since the dry run may have changed the plan.
        if (result.isDone()
                && result.output().contains(plan.at("/metadata/hash").asText("no plan"))) {
            plan.path("inventory").forEach(copy -> add(copy.path("slots").asText(), recovered));
        }
    }

    /// Runs each merge that `check` advises. {@return the inventory of that check}
    JsonNode merge() {
        JsonNode status =
                Advice.document(clusterctl.run(List.of("check", "-o", "json")).output())
                        .path("status");
        clusterctl.run(List.of("check"));
        for (JsonNode finding : status.path("findings")) {
            List<String> words =
                    finding.path("remedyArguments")
                            .valueStream()
                            .map(JsonNode::asText)
                            .skip(1)
                            .map(word -> word.replace("--dry-run", "--yes"))
                            .toList();
            if (words.contains("merge")) {
                commands.add("merge");
                clusterctl.runAt(harms.present(), words);
            }
        }
        return status.path("inventory");
    }

    /// Adds slots such as `0-99 120`.
    static BitSet add(String slots, BitSet to) {
        for (String range : slots.split(" ", -1)) {
            String[] ends = range.split("-", -1);
            to.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
        return to;
    }

    private static List<String> with(List<String> command, String... options) {
        return Stream.concat(command.stream(), Stream.of(options)).toList();
    }
}
