// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.configuration.LibraryRestorer;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.load.write.RestoreHold;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedNotes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Loads the slots that a recovery holds, and then releases them (ADR 58). All other slots stay as they are.
///
/// Each attempt first deletes the keys of the slots, but for those of [#keptSlots].
///
/// Thread: the caller's, which waits for those of the inputs.
public final class SlotLoad {
    private static final Pattern IMPORTING = Pattern.compile("\\[(\\d+)-<-");

    private final Servers servers;
    private final LoadOptions options;
    private final Progress progress;
    private final Load load;
    private final List<Shard> planned = new ArrayList<>();
    private final SlotHold hold;

    private SlotSet kept = SlotSet.EMPTY;
    private Load.@Nullable Checked checked;

    /// Up to where the checked data has the writes of its source.
    private List<SlotOrigin> origins = List.of();

    /// @param serial that of the hold
    /// @param slotsByNode the slots, such as `0-5460`, by the address of the primary that gets them
    public SlotLoad(
            Servers servers,
            long serial,
            Map<String, String> slotsByNode,
            boolean skipMemoryCheck,
            Staging staging,
            Progress progress) {
        this.servers = servers;
        this.progress = progress;
        options = LoadOptions.ofAll(LoadOptions.Existing.FLUSH, skipMemoryCheck);
        load = new Load(servers, options, staging, progress);
        slotsByNode.forEach((node, slots) ->
                planned.add(
                        new Shard(
                                Objects.requireNonNull(HostPort.parse(node)),
                                "",
                                SlotSet.parse(slots))));
        hold =
                new SlotHold(
                        serial,
                        planned.stream().map(Shard::slots).reduce(SlotSet.EMPTY, SlotSet::union));
    }

    public SlotSet slots() {
        return hold.slots();
    }

    /// {@return the same as text, such as `0-5460`}
    public String slotsText() {
        return hold.slots().toString();
    }

    /// {@return after [#check], the slots that have keys from a key-by-key migration, as text} Those keys are newer than the backup, and stay.
    public String keptSlots() {
        return kept.toString();
    }

    /// Reads the inputs to their end without writing. The nodes need not own the slots yet, and the cluster may be down.
    ///
    /// @param log none, or one that all inputs precede
    /// @return what would be written
    public LoadCounts check(List<Input> inputs, List<? extends Input> log, Approval approval)
            throws IOException {
        return checked(inputs, log, approval).trial().tally();
    }

    private Load.Checked checked(List<Input> inputs, List<? extends Input> log, Approval approval)
            throws IOException {
        kept = kept.union(migratedTo(planned));
        var target = new Target(servers, planned, new Target.Scope(hold.slots(), kept, 0, false));
        Load.Checked result =
                load.check(target, inputs, log, log.isEmpty() || hidesLog(), approval);
        checked = result;
        origins =
                (log.isEmpty() ? inputs : log)
                        .stream().flatMap(input -> input.origins().stream()).toList();
        return result;
    }

    /// {@return whether the nodes that get the slots, and their replicas, keep a log from their clients}
    private boolean hidesLog() throws IOException {
        return new RestoreHold(
                        new Target(servers, planned, Target.Scope.of(hold.slots())), progress)
                .hidesLog();
    }

    /// A node remembers its imports from the first hold on. Before that, and on Redis and Valkey, only CLUSTER NODES shows them.
    private SlotSet migratedTo(List<Shard> shards) throws IOException {
        var found = SlotSet.builder();
        for (Shard shard : shards) {
            var slots =
                    SlotSet.parse(servers.info(shard).text(SlotHold.KEPT_FIELD).strip())
                            .toBuilder();
            IMPORTING
                    .matcher(
                            servers.ask(shard.address(), link -> link.call("CLUSTER", "NODES"))
                                    .toString())
                    .results()
                    .forEach(importing -> slots.add(Integer.parseInt(importing.group(1))));
            found.addAll(slots.build().intersect(shard.slots()));
        }
        return found.build().intersect(hold.slots());
    }

    /// Writes the keys once the nodes own the slots. {@return what was written}
    ///
    /// @param inputs the same as for [#check], like `log`
    public LoadCounts write(List<Input> inputs, List<? extends Input> log) throws IOException {
        return load.recorder().record(() -> replaceKeys(inputs, log));
    }

    private LoadCounts replaceKeys(List<Input> inputs, List<? extends Input> log)
            throws IOException {
        List<Shard> shards = servers.withRetries(progress, this::owners);
        SlotSet migrated = migratedTo(shards);
        Load.Checked data = Objects.requireNonNull(checked, "the check comes first");
        if (!kept.containsAll(migrated)) {
            kept = kept.union(migrated);
            data = checked(inputs, log, data.approval());
        }
        Pass trial = load.approved(data);
        var target =
                new Target(
                        servers,
                        shards,
                        new Target.Scope(
                                hold.slots(), kept, hold.serial(), trial.log() == Pass.Log.HIDDEN));
        long evictedBefore = Load.evicted(target);
        var pass =
                new Pass(
                        load.withRoom(target),
                        options,
                        trial.alone(),
                        trial.log(),
                        null,
                        load.recorder().counting(trial.tally().forWriting(_ -> {})));
        target.clear();
        load.write(pass, data);
        if (!servers.withRetries(progress, this::owners).equals(shards)) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "a primary has restarted or was replaced during the load, and may lack keys",
                    "run the command again");
        }
        long evicted = Load.evicted(target) - evictedBefore;
        if (evicted > 0) {
            load.noteEvicted(pass, evicted);
        } else {
            noteOrigins(shards, !log.isEmpty());
        }
        LibraryRestorer.reload(servers, shards, progress);
        return pass.tally();
    }

    /// A standby that has no later write then copies the slots without asking (ADR 71), and `check` knows which copies are not needed (ADR 72).
    private void noteOrigins(List<Shard> shards, boolean ofArchive) throws IOException {
        for (Shard shard : shards) {
            List<byte[]> words =
                    origins.stream()
                            .map(origin -> origin.within(shard.slots().intersect(hold.slots())))
                            .filter(origin -> !origin.slots().isEmpty())
                            .limit(FeedNotes.RECOVERED_MAX)
                            .map(origin -> origin.toString().getBytes(StandardCharsets.US_ASCII))
                            .toList();
            if (words.isEmpty()) {
                continue;
            }
            if (!ofArchive) {
                // Redis and Valkey refuse it. Then `check` says that it does not know.
                var _ =
                        servers.ask(
                                shard.address(),
                                link -> link.attempt("CHANGEFEED", "LOADED", words));
            } else if (servers.ask(
                            shard.address(),
                            link -> link.attempt("CHANGEFEED", "ON", "RECOVERED", words))
                    instanceof Link.Refusal refusal) {
                progress.note(
                        "a standby will ask before it follows again, because "
                                + shard.address()
                                + " has not recorded the end of the archive: "
                                + refusal.text());
            }
        }
    }

    /// Lets clients use the slots.
    public void release() throws IOException {
        RestoreHold.release(servers, planned, hold.serial(), progress);
    }

    private List<Shard> owners() throws IOException {
        return servers.shards().stream()
                .filter(shard -> shard.slots().intersects(hold.slots()))
                .toList();
    }
}
