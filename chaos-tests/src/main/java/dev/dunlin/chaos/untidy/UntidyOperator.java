// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.drill.Advice;
import dev.dunlin.chaos.nemesis.Clusterctl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
            Pattern.compile("clusterctl (workflow cancel wf-\\d+.*?)(?:,| #) then");

    private static final Pattern LOSS =
            Pattern.compile("slots ([-0-9 ]+): [^\"]*(are lost|unless only)");
    private static final Pattern STOP = Pattern.compile("repair the network, or stop (\\S+)$");

    /// The slots whose data a recovery has chosen.
    final BitSet recovered = new BitSet();

    /// The slots in which a plan has named a loss.
    final BitSet warned = new BitSet();

    /// The promises that commands have broken.
    final Set<String> broken = new TreeSet<>();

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
        String findings = check();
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
        Clusterctl.Result plan = clusterctl.runAsPrinted(with(command, "--dry-run", "-o", "json"));
        if (plan.isDone()) {
            LOSS.matcher(plan.output()).results().forEach(loss -> add(loss.group(1), warned));
            harms.letReturn(UntidyPlan.Return.DURING);
            run(with(command, "--yes", "--timeout", "90"), Advice.document(plan.output()));
            return false;
        }
        Matcher cancel = CANCEL.matcher(plan.output());
        if (cancel.find()) {
            clusterctl.runAsPrinted(List.of(cancel.group(1).split(" ", -1)));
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
        Clusterctl.Result result = clusterctl.runAsPrinted(command);
        // Nodes that have returned since the dry run may have changed the plan.
        if (result.isDone()
                && result.output().contains(plan.at("/metadata/hash").asText("no plan"))) {
            plan.path("inventory").forEach(copy -> add(copy.path("slots").asText(), recovered));
        }
    }

    /// {@return the output of `check`, as JSON}
    private String check() {
        Clusterctl.Result result = clusterctl.run(List.of("check", "-o", "json"));
        if (result.exitCode() == 1 || result.output().contains("CHECK_FAILED")) {
            broken.add("check has failed; see clusterctl.log");
        }
        return result.output();
    }

    /// {@return the advised commands with this verb}
    private List<List<String>> advised(String verb) {
        return Advice.document(check())
                .at("/status/findings")
                .valueStream()
                .filter(finding -> !finding.path("severity").asText().equals("info"))
                .map(finding ->
                        finding.path("remedyArguments")
                                .valueStream()
                                .skip(1)
                                .map(JsonNode::asText)
                                .map(word -> word.equals("PATTERN") ? "*" : word)
                                .toList())
                .filter(words -> words.indexOf(verb) == 0)
                .distinct()
                .toList();
    }

    /// {@return the addresses of the nodes for which `check` reports `DATA_LOST`}
    List<String> nodesWithLosses() {
        return Advice.document(check())
                .at("/status/findings")
                .valueStream()
                .filter(finding -> finding.path("id").asText().equals("DATA_LOST"))
                .map(finding -> finding.path("object").asText().replace("node ", ""))
                .toList();
    }

    /// Loads the missing keys from the backups and archives that `check` names. {@return their slots}
    BitSet restoreLosses() {
        var slots = new BitSet();
        for (List<String> words : advised("restore")) {
            commands.add("restore");
            // A load fails if slots move meanwhile, and its error advises waiting for that to end.
            Cluster.await(
                    LIMIT,
                    PAUSE,
                    () ->
                            Advice.document(
                                            clusterctl
                                                    .run(List.of("status", "-o", "json"))
                                                    .output())
                                    .at("/status/running")
                                    .isEmpty());
            require(words);
            add(words.get(words.indexOf("--slots") + 1).replace(',', ' '), slots);
        }
        return slots;
    }

    /// Replaces the members whose servers were reinstalled.
    void replaceNodes() {
        for (List<String> words : advised("replace-node")) {
            commands.add("replace-node");
            List<String> filled = new Advice("", "", words).commandWith(harms::spare);
            // It is refused while the drill's migration runs.
            Cluster.await(
                    LIMIT,
                    PAUSE,
                    () ->
                            !clusterctl
                                    .runAsPrinted(with(filled, "--dry-run"))
                                    .output()
                                    .contains("only one change runs at a time"));
            require(with(filled, "--yes", "--timeout", "90"));
        }
    }

    /// Deletes and merges the copies that `check` names, and compares each merge with its preview.
    ///
    /// @param migrated whether slots have migrated. The offsets of one shard say nothing about another
    void settleCopies(Supplier<UntidyRules.Contents> contents, boolean migrated) {
        for (List<String> words : advised("set-aside")) {
            commands.add(words.get(1));
            if (!words.contains("merge")) {
                require(with(words, "--yes"));
                continue;
            }
            UntidyRules.Contents before = contents.get();
            UntidyRules.Preview said =
                    merge(words.contains("--to") ? fetchAndRepair(words) : words);
            broken.addAll(
                    UntidyRules.judgeMerge(
                            before,
                            said,
                            contents.get(),
                            words.get(3).contains("recovery") && !migrated));
        }
    }

    /// {@return the dry run that merges what is left of a damaged copy}
    private List<String> fetchAndRepair(List<String> fetch) {
        commands.add("check-aof");
        Path directory = clusterctl.file("fetched-" + commands.size());
        require(
                fetch.stream()
                        .map(word -> word.replace("DIRECTORY", directory.toString()))
                        .toList());
        Clusterctl.Result repair = clusterctl.fixAof(directory.resolve("appendonly.aof.manifest"));
        if (!repair.isDone()) {
            broken.add("the advised check-aof has failed: " + repair.summary());
        }
        List<String> connection = fetch.subList(fetch.indexOf("DIRECTORY") + 1, fetch.size());
        return Stream.concat(
                        Stream.of(
                                "set-aside", "merge", "--file", directory.toString(), "--dry-run"),
                        connection.stream())
                .toList();
    }

    /// Runs a dry run, and then its merge. {@return what was said before the first write}
    private UntidyRules.Preview merge(List<String> dryRun) {
        List<String> words = with(dryRun, "-o", "json");
        JsonNode planned = Advice.document(require(words));
        JsonNode done =
                Advice.document(
                        require(
                                words.stream()
                                        .map(word -> word.replace("--dry-run", "--yes"))
                                        .toList()));
        return UntidyRules.Preview.of(planned, done);
    }

    private String require(List<String> words) {
        Clusterctl.Result result = clusterctl.runAsPrinted(words);
        if (!result.isDone()) {
            broken.add("the advised " + words.getFirst() + " has failed: " + result.summary());
        }
        return result.output();
    }

    JsonNode inventory() {
        return Advice.document(check()).at("/status/inventory");
    }

    JsonNode events() {
        Clusterctl.Result result =
                clusterctl.run(List.of("events", "--limit", "1000", "-o", "json"));
        if (!result.isDone()) {
            broken.add("events has failed: " + result.summary());
        }
        return Advice.document(result.output()).path("items");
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
