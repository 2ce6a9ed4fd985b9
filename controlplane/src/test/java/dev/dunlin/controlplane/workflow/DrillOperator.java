// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.events.Event;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.inventory.LostWrites;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Does only what `check` and the refusals of commands advise. Each command has a control plane of its own, as with `--seed`.
final class DrillOperator {
    private static final int ROUNDS_MAX = 12;
    private static final Pattern LOSS =
            Pattern.compile("^slots ([-0-9 ]+): .*(are lost|unless only)");

    /// What `check` has said.
    record Verdict(List<Finding> findings, Inventory inventory) {}

    /// The commands and their results.
    final List<String> log = new ArrayList<>();

    /// What the tools have got wrong.
    final List<String> wrong = new ArrayList<>();

    /// Those of a control plane that polls at each `check`.
    final EventLog events;

    /// The slots for which a plan has warned of a loss, or has loaded a backup, whose preview names its time.
    SlotSet warned = SlotSet.EMPTY;

    /// The slots for which a recovery had to choose the data.
    SlotSet recovered = SlotSet.EMPTY;

    /// The last refusal that the operator has not dealt with.
    Optional<Refused> refusal = Optional.empty();

    Runnable beforeCheck = () -> {};

    /// Happens when a recovery is planned, and has not started.
    Runnable afterPlan = () -> {};

    Consumer<LostWrites> beforeAccept = _ -> {};

    /// The next recovery ends at this call to a node; at a negative one, in the middle of its load.
    int interruptAt;

    /// The same for the recovery that runs.
    private SlotSet chosen = SlotSet.EMPTY;

    private final Path directory;
    private final EventRecorder recorder;
    private final DrillCluster cluster;

    DrillOperator(Path directory, DrillCluster cluster) throws IOException {
        events = new EventLog(directory);
        recorder = new EventRecorder(events, cluster::nowMs);
        this.directory = directory;
        this.cluster = cluster;
    }

    Verdict check() throws Exception {
        beforeCheck.run();
        try (var harness = new Harness(directory, cluster.fake)) {
            Diagnosis diagnosis = Diagnosis.of(harness.changes);
            recorder.polled(diagnosis.snapshot(), false);
            diagnosis.findings().list().stream()
                    .filter(finding -> finding.check() == Finding.Check.CHECK_FAILED)
                    .forEach(finding -> wrong.add("a check has failed: " + finding));
            return new Verdict(diagnosis.findings().list(), diagnosis.inventory().orElseThrow());
        }
    }

    /// {@return whether all slots are served in the end}
    boolean attend() throws Exception {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            cluster.settle();
            if (cluster.servesAll()) {
                return true;
            }
            Finding first = check().findings().getFirst();
            log.add(first.check() + " " + first.object() + ": " + first.remedy().line());
            List<String> words = first.remedy().arguments();
            if (words.contains("recover")) {
                recover(words);
            } else if (words.contains("cluster-voters=primaries")) {
                run(changes ->
                        new ConfigurationChanges(changes)
                                .setSettings(Map.of("cluster-voters", "primaries")));
            } else {
                cluster.endLoading();
            }
        }
        return false;
    }

    /// Replaces the members that `check` names for that, one at a time.
    void replaceNodes() throws Exception {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Optional<Remedy> advice =
                    check().findings().stream()
                            .map(Finding::remedy)
                            .filter(remedy -> remedy.arguments().contains("replace-node"))
                            .findFirst();
            if (advice.isEmpty()) {
                return;
            }
            log.add(advice.get().line());
            List<String> words = advice.get().arguments();
            HostPort empty =
                    Objects.requireNonNullElseGet(
                            HostPort.parse(words.get(3)), () -> cluster.start().address);
            interruptAt = 0;
            run(changes -> new Maintenance(changes).replace(words.get(2), empty, 0));
            cluster.settle();
        }
    }

    /// Follows the advice for `DATA_LOST` until the finding is gone. Nodes that are down are gone for good.
    ///
    /// @param backups those that exist, by their addresses
    void resolveLosses(Map<String, DrillCluster.Stored> backups) throws Exception {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Verdict verdict = check();
            Optional<Finding> found =
                    verdict.findings().stream()
                            .filter(finding -> finding.check() == Finding.Check.DATA_LOST)
                            .findFirst();
            if (found.isEmpty()) {
                return;
            }
            Remedy remedy = found.get().remedy();
            log.add(found.get().evidence() + ": " + remedy.line() + " # " + remedy.note());
            // A dry run shows the values that differ, and this operator needs none of them.
            List<String> words =
                    remedy.arguments().isEmpty() || remedy.arguments().contains("--dry-run")
                            ? remedy.advice().commands().getLast().words()
                            : remedy.arguments();
            if (words.contains("accept-data-loss")) {
                verdict.inventory().lostWrites().stream()
                        .filter(lost -> lost.node().name().equals(words.get(2)))
                        .forEach(beforeAccept);
                run(changes -> changes.acceptLoss(words.get(2), false));
            } else {
                load(words, backups);
            }
        }
        wrong.add("the advice has not ended DATA_LOST");
    }

    private void load(List<String> words, Map<String, DrillCluster.Stored> backups) {
        if (words.contains("set-aside")) {
            var copy = cluster.diskAt(words.get(3)).setAside(words.get(4));
            cluster.addMissing(copy.getValue(), copy.getKey().slots(), copy.getKey().dataMs());
            return;
        }
        DrillCluster.Stored source =
                (words.contains("--to-time") ? cluster.stored : backups).get(words.get(2));
        if (source == null) {
            wrong.add("the advice names a backup that does not exist");
            return;
        }
        String slots = words.get(words.indexOf("--slots") + 1);
        cluster.addMissing(
                source.writes(), SlotSet.parse(slots.replace(',', ' ')), source.timeMs());
    }

    interface Planning {
        Plan plan(Changes changes) throws Refused;
    }

    /// {@return why a command is refused} It does not run if it is not.
    Optional<Refused> refusalOf(Planning planning) throws IOException {
        try (var harness = new Harness(directory, cluster.fake)) {
            var _ = planning.plan(harness.changes);
            return Optional.empty();
        } catch (Refused refused) {
            log.add("  refused: " + refused.text() + "; next: " + refused.nextCommand());
            return Optional.of(refused);
        }
    }

    void endWorkflow(String id) throws Exception {
        try (var harness = new Harness(directory, cluster.fake)) {
            cancel(harness, id);
        }
    }

    void recover(List<String> words) throws Exception {
        String place = words.contains("--from") ? words.get(words.indexOf("--from") + 1) : null;
        DrillCluster.Stored source =
                place == null ? null : Objects.requireNonNull(cluster.stored.get(place), place);
        Recover.Missing missing =
                place != null
                        ? Recover.Missing.BACKUP
                        : words.contains("--accept-data-loss")
                                ? Recover.Missing.EMPTY
                                : Recover.Missing.REFUSE;
        List<HostPort> spares =
                words.stream()
                        .filter("HOST:PORT"::equals)
                        .map(_ -> cluster.start().address)
                        .toList();
        Plan done =
                run(changes -> {
                    var survivors = new Survivors(changes.snapshot());
                    Plan plan =
                            new Recoveries(changes)
                                    .plan(
                                            new Recoveries(changes).settled(),
                                            missing,
                                            spares,
                                            source == null ? 0 : source.timeMs(),
                                            false);
                    survivors.shards().stream()
                            .filter(survivors::isStopped)
                            .forEach(shard -> chosen = chosen.union(shard.primary().slots()));
                    Runnable once = afterPlan;
                    afterPlan = () -> {};
                    once.run();
                    return plan;
                });
        if (done != null) {
            recovered = recovered.union(chosen);
            for (Step.HoldSlots hold : done.stepsOf(Step.HoldSlots.class)) {
                if (place != null
                        && !cluster.load(
                                place,
                                new SlotHold(hold.serial(), hold.slots()),
                                interruptAt < 0)) {
                    interruptAt = 0;
                }
            }
        }
        chosen = SlotSet.EMPTY;
    }

    /// {@return the plan, if it has run to its end}
    @Nullable Plan run(Planning planning) throws Exception {
        var client = new FakeNodeClient(cluster.fake);
        try (var harness = new Harness(directory, cluster.fake, client)) {
            harness.runner.onChange(recorder::workflowChanged);
            finishEarlierRecovery(harness);
            Plan plan = planning.plan(harness.changes);
            log.add("  " + plan.steps().stream().map(Step::text).toList() + " " + plan.warnings());
            warned = warned.union(givenUp(plan));
            if (interruptAt > 0) {
                client.crashAfter(interruptAt);
                interruptAt = 0;
            }
            Workflow.Status status = harness.run(plan);
            log.add("  " + status.state() + " " + status.failure());
            // The runner tells its listener under the lock that this call takes.
            if (harness.runner.list(1).getFirst().state() == Workflow.State.SUCCEEDED
                    && !recorded(status.id()).containsAll(givenUp(plan))) {
                wrong.add("no event records the loss of " + status.id());
            }
            return status.state() == Workflow.State.SUCCEEDED ? plan : null;
        } catch (FakeNodeClient.Crash _) {
            log.add("  interrupted before its start");
        } catch (Refused refused) {
            log.add("  refused: " + refused.text() + "; next: " + refused.nextCommand());
            refusal = Optional.of(refused);
            Matcher cancel =
                    Pattern.compile("workflow (?:cancel|resume) (\\S+)(,| \\(or )")
                            .matcher(refused.nextCommand());
            if (cancel.find()) {
                endWorkflow(cancel.group(1));
                refusal = Optional.empty();
            }
        }
        return null;
    }

    private static SlotSet givenUp(Plan plan) {
        return Stream.concat(
                        plan.warnings().stream()
                                .flatMap(text -> LOSS.matcher(text).results())
                                .map(loss -> SlotSet.parse(loss.group(1))),
                        plan.stepsOf(Step.HoldSlots.class).stream().map(Step.HoldSlots::slots))
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    private SlotSet recorded(String workflow) {
        return events.latest(event -> event.object().equals(workflow), 100).stream()
                .filter(event -> event.kind() == Event.Kind.LOSS_ACCEPTED)
                .map(event -> SlotSet.parse(event.details().getOrDefault("slots", "")))
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// As `clusterctl recover` does.
    private static void finishEarlierRecovery(Harness harness) throws Exception {
        for (Workflow.Status earlier : harness.runner.running()) {
            if (earlier.plan().kind() == Plan.Kind.RECOVER && earlier.stepsDone() == 0) {
                cancel(harness, earlier.id());
            } else if (earlier.plan().kind() == Plan.Kind.RECOVER) {
                harness.runner.resume(earlier.id());
                harness.await(earlier.id());
            }
        }
    }

    private static void cancel(Harness harness, String id) throws Exception {
        harness.runner.cancel(id);
        harness.runner.resume(id);
        harness.await(id);
    }
}
