// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.load.check.DryRunOutput;
import dev.dunlin.backup.load.check.KeySample;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.replay.ServerInput;
import dev.dunlin.backup.load.scan.ScanCoverage;
import dev.dunlin.backup.load.scan.SourceScan;
import dev.dunlin.backup.load.staging.MemoryMeter;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.TrackingLink;
import dev.dunlin.backup.source.BudgetedLink;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/// Finds what of a source's data and commands would not carry over, for `clusterctl import --check`. It runs the check of an import
/// against an empty node, but goes on after each obstacle.
///
/// Thread: the caller's.
public final class Survey {
    /// @param crossSlotWrites commands and transactions of append-only files with keys in several slots
    /// @param multiKeyCommands those that a running server has been asked for
    /// @param complete whether all data was read. If not, the numbers are those of a part
    public record Facts(
            boolean complete,
            long keys,
            long memoryBytes,
            long logBytes,
            SortedSet<Integer> databases,
            long crossSlotWrites,
            SortedSet<String> multiKeyCommands) {}

    /// The survey sends it itself.
    private static final String LIST_INDEXES = "FT._LIST";

    private static final String CALLS = "cmdstat_";

    private final Target target;
    private final MemoryMeter meter;
    private final Pass pass;
    private final Progress progress;
    private final List<DryRunOutput> dryRuns = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();
    private final SortedSet<String> multiKeyCommands = new TreeSet<>();
    private final SortedSet<String> missingCommands = new TreeSet<>();
    private final SortedSet<String> indexes = new TreeSet<>();

    /// The threads of a scan add to them.
    private final Set<String> warnings = new ConcurrentSkipListSet<>();

    private final ReadBudget budget = new ReadBudget(warnings::add, false);
    private @Nullable String noTracking;
    private boolean complete = true;
    private long memoryBytes;

    /// @param node an empty standalone Dunlin node, in which the data is measured
    public Survey(Servers node, boolean newerVersions, Progress progress) throws IOException {
        this.target = new Target(node);
        this.meter = new MemoryMeter(node);
        this.progress = progress;
        var options =
                new LoadOptions(
                        LoadOptions.Existing.REFUSE,
                        null,
                        null,
                        ChosenSlots.ALL,
                        Set.of(OmissionKind.MODULE_KEYS),
                        true,
                        true,
                        newerVersions);
        this.pass = new Pass(target, options, true, Pass.Log.NONE, null, new LoadCounts());
    }

    /// Reads files to their end, or to the first thing that cannot be read.
    public void read(List<? extends Input> inputs) throws IOException {
        var phase = progress.begin("checking", inputs.stream().mapToLong(Input::bytes).sum() * 2);
        for (Input input : inputs) {
            var dryRun = new DryRunOutput(pass, new KeySample(1));
            dryRuns.add(dryRun);
            try {
                input.read(new Replay(pass, input, dryRun), phase);
                target.requireDatabases(dryRun.databases());
                memoryBytes +=
                        meter.measure(input, SlotSet.ALL, pass.options(), Pass.Log.NONE, phase)
                                .bytes();
            } catch (BackupException e) {
                note(e);
            }
        }
    }

    /// Reads the statistics of a running server's commands, its search indexes, and a snapshot of its data.
    ///
    /// @param scratch the folder for temporary files
    /// @param scan whether to read the keys one by one instead
    public void read(Servers source, Path scratch, boolean scan) throws IOException {
        for (Shard shard : source.withRetries(progress, source::shards)) {
            readCommands(source, shard);
            source.ask(shard.address(), this::checkRollback);
            if (scan) {
                checkTracking(source, shard);
            }
        }
        try (var open = new Resources()) {
            if (scan) {
                var coverage = new ScanCoverage(source, progress);
                read(SourceScan.download(source, budget, scratch, open, progress).inputs());
                if (complete) {
                    coverage.check(pass);
                    complete = !pass.tally().losses().has(OmissionKind.UNSCANNED_KEYS);
                }
            } else {
                read(ServerInput.download(source, scratch, open, progress));
            }
        } catch (BackupException e) {
            note(e);
        }
    }

    private void readCommands(Servers source, Shard shard) throws IOException {
        ServerInfo info = source.ask(shard.address(), link -> link.info("commandstats"));
        for (var field : info.fields().entrySet()) {
            if (field.getKey().startsWith(CALLS) && !field.getValue().startsWith("calls=0,")) {
                noteUse(field.getKey().substring(CALLS.length()).toUpperCase(Locale.ROOT));
            }
        }
        if (hasSearch(source, shard)
                && source.ask(shard.address(), link -> link.attempt(LIST_INDEXES))
                        instanceof List<?> names) {
            names.forEach(name -> indexes.add(name.toString()));
        }
    }

    private Link checkRollback(Link link) throws IOException {
        if (lacks(link, "FLUSHALL")) {
            warnings.add(
                    "a rollback with import --flush is not possible, because the source has no FLUSHALL; it would need a new, empty server");
        }
        if (lacks(link, "RESTORE") || lacks(link, Target.OF_REDIS_7)) {
            warnings.add(
                    "a rollback cannot bring streams or values of modules back, because the source has no RESTORE or is older than Redis 7.0");
        }
        return link;
    }

    private static boolean lacks(Link link, String command) throws IOException {
        return link.attempt("COMMAND", "INFO", command) instanceof List<?> rows
                && rows.stream().noneMatch(row -> row instanceof List<?> facts && !facts.isEmpty());
    }

    private void checkTracking(Servers source, Shard shard) throws IOException {
        try (Link link = source.connect(shard.address())) {
            BudgetedLink limited = budget.limit(link);
            TrackingLink.subscribe(link);
            limited.checkRoomForTracking();
        } catch (BackupException e) {
            noTracking =
                    "--scan cannot --follow this source: " + e.getMessage() + "; " + nextStep(e);
        }
    }

    /// {@return why a scan cannot follow the source's writes}
    public Optional<String> noTracking() {
        return Optional.ofNullable(noTracking);
    }

    /// {@return what does not stop the move, but limits a rollback or burdens the source}
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private static boolean hasSearch(Servers source, Shard shard) throws IOException {
        Object modules = source.ask(shard.address(), link -> link.attempt("INFO", "modules"));
        return !(modules instanceof Link.Refusal) && modules.toString().contains("name=search,");
    }

    private void noteUse(String command) throws IOException {
        if (!target.hasCommand(command)) {
            if (!command.equals(LIST_INDEXES)) {
                missingCommands.add(command.replace('|', ' '));
            }
        } else if (command.equals("EXEC") || target.takesSeveralKeys(command)) {
            multiKeyCommands.add(command);
        }
    }

    /// A report is plain text, and may be about several sources. So the operator names the one that a command is for.
    private static String nextStep(BackupException e) {
        return e.advice().mapCommands(AdvisedCommand::forUnknownCluster).text();
    }

    private void note(BackupException e) {
        complete = false;
        obstacles.add("the data was not read to its end: " + e.getMessage() + "; " + nextStep(e));
    }

    /// {@return what would be refused or lost, each with the next step}
    public List<String> obstacles() {
        List<String> all = new ArrayList<>(obstacles);
        for (CopyVerdict.Item omission : pass.tally().leftOut()) {
            all.add(
                    "an import would lack "
                            + omission.text()
                            + "; "
                            + omission.kind().remedy()
                            + ", or import with --accept "
                            + omission.kind());
        }
        if (!indexes.isEmpty()) {
            all.add(
                    "the source has the search indexes "
                            + String.join(", ", indexes)
                            + "; save their definitions, because a rollback does not bring them back");
        }
        if (!missingCommands.isEmpty()) {
            all.add(
                    "clients have used commands that Dunlin does not have: "
                            + String.join(", ", missingCommands)
                            + "; after they have stopped, CONFIG RESETSTAT clears this list");
        }
        return all;
    }

    public Facts facts() {
        SortedSet<Integer> databases = new TreeSet<>();
        dryRuns.forEach(dryRun -> databases.addAll(dryRun.databases()));
        return new Facts(
                complete,
                pass.tally().keys().sum(),
                memoryBytes,
                dryRuns.stream().mapToLong(dryRun -> dryRun.logSize(0).bytes()).sum(),
                databases,
                pass.tally().crossSlot().sum(),
                multiKeyCommands);
    }
}
