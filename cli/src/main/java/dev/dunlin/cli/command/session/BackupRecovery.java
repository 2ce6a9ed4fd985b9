// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.HeldBackups;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.archive.PointInTime;
import dev.dunlin.backup.load.SlotLoad;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.view.PlanView;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.LoadSource;
import dev.dunlin.cli.data.Preview;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.Workflow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The course of `recover --from`: check the backup, carry out the plan, load the held slots, release them (ADR 58).
///
/// The data does not pass through the control plane, which need not reach the backup.
///
/// @param commandWithYes the command that repeats this one
/// @param accepted the omissions despite which the load counts as whole
public record BackupRecovery(
        ChangeFlow flow,
        ChangeOptions change,
        DataRun run,
        Advice commandWithYes,
        Set<OmissionKind> accepted) {
    private static final Duration WAIT = Duration.ofSeconds(30);

    /// {@return the Unix time up to which the newest backup or the archive's log has the writes; 0 if the place has neither}
    public static long newestTimeMs(Store store, DataRun run) throws IOException {
        return Stream.of(PointInTime.latest(store, run.progress()), new Catalog(store).newestTime())
                .flatMap(Optional::stream)
                .mapToLong(Instant::toEpochMilli)
                .max()
                .orElse(0);
    }

    /// @param plan has a hold
    /// @param scratch the directory for an archive's log
    public Results.Result run(
            Plan plan,
            Store store,
            NodeLogin login,
            boolean skipMemoryCheck,
            Path scratch,
            Staging staging)
            throws IOException {
        Map<String, String> slotsByNode = new TreeMap<>(plan.getHold().getSlotsMap());
        var servers = run.open().add(new Servers(List.copyOf(slotsByNode.keySet()), login, WAIT));
        var load =
                new SlotLoad(
                        servers,
                        plan.getHold().getSerial(),
                        slotsByNode,
                        skipMemoryCheck,
                        staging,
                        run.progress());
        List<PointInTime> log =
                PointInTime.newestFor(load, store, scratch, run.open(), run.progress()).stream()
                        .toList();
        StoredBackup backup =
                log.isEmpty() ? new Catalog(store).chosenFor(load) : log.getFirst().backup();
        if (log.isEmpty()) {
            new HeldBackups(store, run.progress()).requireNonePassedOver(backup, accepted);
        }
        Optional<Instant> logEnd = log.stream().findFirst().map(PointInTime::time);
        String source =
                backup.address() + logEnd.map(time -> " and the log up to " + time).orElse("");
        run.progress().note("reading " + source);
        var preview =
                new Preview(
                        LoadSource.of(backup, logEnd),
                        ClusterLabel.tag(plan.getCluster()),
                        servers.name(),
                        change.dryRun,
                        null,
                        run);
        LoadCounts found = load.check(backup.inputs(), log, preview);
        Plan shown =
                plan.toBuilder()
                        .addSteps(
                                "load "
                                        + preview.keysAfter()
                                        + " of the slots "
                                        + load.slotsText()
                                        + " from "
                                        + source
                                        + ", and release the slots")
                        .addWarnings(
                                "slots "
                                        + load.slotsText()
                                        + ": "
                                        + logEnd.map(time ->
                                                        "all writes after "
                                                                + time
                                                                + ", where the archive's log ends, are lost")
                                                .orElseGet(() -> loss(backup)))
                        .addAllWarnings(
                                backup
                                        .otherClusterWarning(ClusterLabel.tag(plan.getCluster()))
                                        .stream()
                                        .toList())
                        .addAllWarnings(
                                new Catalog(store)
                                                .requireUnambiguous(
                                                        backup, ClusterLabel.tag(plan.getCluster()))
                                                .stream()
                                                .toList())
                        .addAllWarnings(
                                load.keptSlots().isEmpty()
                                        ? List.of()
                                        : List.of(
                                                "slots "
                                                        + load.keptSlots()
                                                        + ": the keys that a migration has brought are newer, and stay; keys that clients have deleted since it began come back"))
                        .build();
        if (change.dryRun) {
            return preview.addTo(
                    new Results.Result(
                            PlanView.render(shown, 0),
                            document(Document.of(shown), backup, logEnd, load, found)));
        }
        Workflow ended =
                run.ask(() -> {
                    flow.confirm(shown, commandWithYes);
                    return flow.await(flow.start(plan));
                });
        run.stateNow(() ->
                "the slots "
                        + load.slotsText()
                        + " wait for the backup; the same command finishes the load");
        LoadCounts written = load.write(backup.inputs(), log);
        load.release();
        // An omission only changes the exit status, because a refusal would prolong the outage.
        var verdict = new CopyVerdict(written.leftOut(), accepted);
        run.conclude(verdict);
        run.stateNow(() -> "the slots " + load.slotsText() + " are served again");
        if (verdict.passes()) {
            LoadSource.of(backup, logEnd)
                    .reportLoaded(servers, new ChosenSlots(load.slots()), written, run.progress());
        }
        String loaded =
                Results.loaded("Restore", List.of(source), false, written, run.seconds()).text();
        return preview.addTo(
                new Results.Result(
                        loaded + "The slots " + load.slotsText() + " are served again\n",
                        document(Document.of(ended), backup, logEnd, load, written)));
    }

    private static String loss(StoredBackup backup) {
        return backup.time()
                .map(time ->
                        "all writes since the backup of "
                                + time.truncatedTo(ChronoUnit.SECONDS)
                                + " ("
                                + Words.duration(
                                        (double)
                                                Math.max(
                                                        0,
                                                        Duration.between(time, Instant.now())
                                                                .toSeconds()))
                                + " ago) are lost")
                .orElse("all writes since the backup are lost; its name does not tell its time");
    }

    private static Map<String, Object> document(
            Map<String, Object> main,
            StoredBackup backup,
            Optional<Instant> logEnd,
            SlotLoad load,
            LoadCounts counts) {
        var part = new TreeMap<String, Object>();
        part.put("address", backup.address());
        backup.time().ifPresent(time -> part.put("time", time.toString()));
        logEnd.ifPresent(time -> part.put("logUntil", time.toString()));
        part.put("slots", load.slotsText());
        part.put("keys", counts.keys().sum());
        part.put("expired", counts.expired().sum());
        var document = new LinkedHashMap<>(main);
        document.put("backup", part);
        return document;
    }
}
