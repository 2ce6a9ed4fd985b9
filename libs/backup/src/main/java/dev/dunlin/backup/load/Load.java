// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.compare.LaterWrites;
import dev.dunlin.backup.configuration.LibraryRestorer;
import dev.dunlin.backup.load.check.DryRunOutput;
import dev.dunlin.backup.load.check.KeyComparison;
import dev.dunlin.backup.load.check.KeySample;
import dev.dunlin.backup.load.check.LoadedLibraries;
import dev.dunlin.backup.load.check.MemoryCheck;
import dev.dunlin.backup.load.check.MemoryCheck.Purpose;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.Guess;
import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.InputOverlap;
import dev.dunlin.backup.load.replay.NeedsStaging;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.staging.StagedInput;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.load.write.DeferredExpiry;
import dev.dunlin.backup.load.write.ExpiryHold;
import dev.dunlin.backup.load.write.ExpiryRestorer;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.load.write.Probes;
import dev.dunlin.backup.load.write.RestoreHold;
import dev.dunlin.backup.load.write.ShiftedKeys;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.load.write.TargetFlushes;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One restore or import: checks everything, then changes the target.
///
/// Thread: the caller's, which waits for those of the inputs.
public final class Load {
    private static final int INPUTS_AT_ONCE = 8;

    /// How far the target has been changed.
    public enum State {
        UNCHANGED,
        PARTIAL,
        /// It has a part of the data, with [DeferredExpiry].
        PARTIAL_TIMES_HELD,
        /// It has a part of the data, in slots that refuse clients.
        PARTIAL_SLOTS_HELD,
        /// It has all data, but some nodes may still refuse clients.
        SLOTS_HELD,
        /// It has all data, but not all expiry times are right yet.
        TIMES_HELD,
        COMPLETE
    }

    private final Servers servers;
    private final LoadOptions options;
    private final Staging staging;
    private final Progress progress;
    private final LoadRecorder recorder;
    private final LoadLosses losses = new LoadLosses();
    private State state = State.UNCHANGED;
    private long evictedBefore;
    private long flushesBefore;
    private boolean overfills;
    private boolean switchOffered;

    /// Whether the patterns and the database have passed their check.
    private boolean hasChosenKeys;

    /// Null unless it is an undo that overwrites keys.
    private @Nullable LaterWrites laterWrites;

    /// Whether later writes may meet a key that was evicted.
    private boolean copiesWrites;

    public Load(Servers servers, LoadOptions options, Staging staging, Progress progress) {
        this.staging = staging;
        this.servers = servers;
        this.options = options;
        this.progress = progress;
        recorder = new LoadRecorder(servers, progress);
    }

    public LoadRecorder recorder() {
        return recorder;
    }

    public State state() {
        return state;
    }

    /// {@return whether the target keeps keys of its own}
    public boolean merges() {
        return options.merges();
    }

    /// {@return whether the user was told that clients may switch to the target}
    public boolean hasOfferedSwitch() {
        return switchOffered;
    }

    public void offerSwitch() {
        switchOffered = true;
    }

    /// Adds an omission that is known before any data is read. Throws unless it is accepted.
    public void omit(OmissionKind kind, String name) throws BackupException {
        losses.add(kind, name);
        new CopyVerdict(losses.all(), options.accepted()).requireAccepted();
    }

    /// {@return the kinds that the user has accepted}
    public Set<OmissionKind> accepted() {
        return options.accepted();
    }

    /// @param counts of this load or of its check
    public CopyVerdict verdict(LoadCounts counts) {
        return new CopyVerdict(counts.leftOut(), options.accepted());
    }

    /// {@return the limits for reading a source key by key}
    public ReadBudget readBudget() {
        return ReadBudget.of(progress, options.skipMemoryCheck());
    }

    /// {@return those of a source's slots that it loads}
    public ChosenSlots slotsOf(SlotSet source) {
        return new ChosenSlots(options.slots().set().intersect(source));
    }

    /// {@return whether it writes, and leaves no key of its slots out}
    public boolean takesWholeSlots() {
        return !options.dryRun() && options.keys() == null && options.database() == null;
    }

    /// Imports the inputs, in view of the target's clients. {@return what was written, or would be in a dry run}
    public LoadCounts run(List<? extends Input> inputs, Approval approval) throws IOException {
        return run(check(target(), inputs, approval));
    }

    /// Same, for inputs that have passed the check.
    public LoadCounts run(Checked data) throws IOException {
        return options.dryRun() ? data.trial().tally() : recorder.record(() -> importChecked(data));
    }

    private LoadCounts importChecked(Checked data) throws IOException {
        Pass trial = data.trial();
        // Nobody is asked if no key is missing, so one that is deleted meanwhile must not return.
        boolean addsNothing =
                options.existing() == LoadOptions.Existing.KEEP
                        && data.changes().keys().added().isNone();
        if (addsNothing) {
            recorder.start(data.approval().source(), trial.target(), data.changes());
            return recorder.counting(trial.tally());
        }
        Pass pass = prepare(approved(data));
        write(pass, data);
        confirm(pass);
        state = State.COMPLETE;
        return pass.tally();
    }

    /// Restores a backup, so that clients see only the result (ADR 58). {@return what was written, or would be in a dry run}
    ///
    /// @param log none, or one that the backup precedes
    public LoadCounts restore(
            List<? extends Input> backup, List<? extends Input> log, Approval approval)
            throws IOException {
        Target target = target();
        RestoreHold hold = options.merges() ? null : new RestoreHold(target, progress);
        boolean holds = hold != null && hold.isPossible();
        RestoreHold.requireNone(target, holds ? options.slots().set() : SlotSet.EMPTY);
        if (hold != null) {
            announce(hold, target);
        }
        Checked data = check(target, backup, log, hold != null && hold.hidesLog(), approval);
        if (!verdict(data.trial().tally()).passes()) {
            approval.showBeforeRefusal();
        }
        requireAccepted(data);
        if (options.dryRun()) {
            return data.trial().tally();
        }
        if (log.stream().anyMatch(Input::undoesWrites)) {
            recorder.undoes();
        }
        return recorder.record(() -> restoreChecked(data, holds));
    }

    private LoadCounts restoreChecked(Checked data, boolean holds) throws IOException {
        Pass trial = approved(data);
        Pass pass = holds ? prepareHeld(trial) : prepare(trial);
        write(pass, data);
        confirm(pass);
        if (holds) {
            state = State.SLOTS_HELD;
            RestoreHold.release(servers, pass.target().shards(), pass.target().serial(), progress);
        }
        state = State.COMPLETE;
        return pass.tally();
    }

    private void announce(RestoreHold hold, Target target) {
        if (!hold.isPossible() && target.isCluster()) {
            progress.note(
                    "warning: clients see the keys arrive, because the slots cannot be held. That takes Dunlin nodes, and the right +cluster|durability");
        } else if (hold.isPossible() && hold.isFollowed()) {
            progress.note(
                    Advice.of(
                            "note: the cluster's archive or standby copies the slots again after the restore. A standby that would lose keys may wait for your decision; see ",
                            clusterctl("standby status")));
        }
    }

    /// What a load writes, once it has passed the check and its changes were shown.
    public record Checked(
            List<? extends Input> snapshots,
            List<? extends Input> log,
            Pass trial,
            KeyChanges changes,
            Approval approval) {}

    /// {@return the trial} Throws unless the user agrees. The load begins here, so call it within [LoadRecorder#record].
    public Pass approved(Checked data) throws IOException {
        data.approval().require(data.changes());
        if (laterWrites != null) {
            laterWrites.findNewer();
            requireAccepted(data);
        }
        recorder.start(data.approval().source(), data.trial().target(), data.changes());
        return data.trial();
    }

    /// Checks a backup with its log. If the target cannot replay the log by itself and unseen, a temporary node does.
    ///
    /// @param hidden whether no client would see a log in the target
    Checked check(
            Target target,
            List<? extends Input> backup,
            List<? extends Input> log,
            boolean hidden,
            Approval approval)
            throws IOException {
        List<? extends Input> needed =
                backup.stream().filter(input -> !target.taken(input.slots()).isEmpty()).toList();
        try {
            if (!log.isEmpty()) {
                requireOwnReplay(target, hidden);
            }
            return check(target, needed, log, Purpose.RESTORE, approval);
        } catch (NeedsStaging e) {
            return checkResult(target, backup, log, Purpose.RESTORE, approval, e);
        }
    }

    /// Has a temporary node replay the log, and checks what results.
    private Checked checkResult(
            Target target,
            List<? extends Input> inputs,
            List<? extends Input> log,
            Purpose purpose,
            Approval approval,
            NeedsStaging why)
            throws IOException {
        progress.note("the log is replayed in a temporary node, because " + why.getMessage());
        StagedInput result = staging.of(inputs, log, target.taken(SlotSet.ALL), options);
        if (options.existing() == LoadOptions.Existing.MERGE
                && log.stream().anyMatch(Input::undoesWrites)) {
            laterWrites = result.findLaterWrites(target, options, losses);
        }
        return check(target, List.of(result), List.of(), purpose, approval);
    }

    /// A logged command may depend on any key, and on no key that was not there.
    private void requireOwnReplay(Target target, boolean hidden) throws IOException {
        if (options.merges() || !target.kept().isEmpty()) {
            throw new NeedsStaging("the target keeps keys of its own");
        }
        if (options.keys() != null || options.database() != null) {
            throw new NeedsStaging("only some keys are restored");
        }
        if (!hidden || !target.appliesLogs()) {
            throw new NeedsStaging(
                    "the target cannot hide it from clients. That takes a cluster of this release, and the rights +cluster|durability and +changefeed|apply");
        }
    }

    void write(Pass pass, Checked data) throws IOException {
        write(pass, data.snapshots());
        if (!data.log().isEmpty()) {
            write(pass, data.log());
        }
    }

    private void write(Pass pass, List<? extends Input> inputs) throws IOException {
        var phase = begin("writing", inputs);
        Parallel.map(
                inputs,
                INPUTS_AT_ONCE,
                input -> {
                    try (var out = new Pipelines(pass.target(), pass.tally()::keyKept)) {
                        input.read(new Replay(pass, input, out), phase);
                        out.drain();
                    }
                    return input;
                });
    }

    /// Throws if [#run] or [#restore] would refuse the target before it reads any data.
    public void requireTarget() throws IOException {
        Target _ = target();
    }

    /// {@return the target, once its slots have stable owners} Throws if it accepts no writes, or if it must be empty and is not.
    public Target target() throws IOException {
        Target target = servers.withRetries(progress, this::writableTarget);
        if (!target.isWhole() && !target.isCluster()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "the target is a single server, which has no slots",
                    "leave out --slots; --match chooses keys by name");
        }
        requireEmpty(target);
        return target;
    }

    private Target writableTarget() throws IOException {
        var target = new Target(servers, servers.shards(), Target.Scope.of(options.slots().set()));
        for (Shard shard : target.shards()) {
            if (shard.slots().intersects(options.slots().set())) {
                Probes.requireWritable(
                        servers,
                        shard,
                        options.existing() == LoadOptions.Existing.FLUSH && target.isWhole());
            }
        }
        return target;
    }

    private void requireEmpty(Target target) throws IOException {
        long keys = options.existing() == LoadOptions.Existing.REFUSE ? target.keys() : 0;
        if (keys > 0) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the target is not empty: it has "
                            + keys
                            + (keys == 1 ? " key" : " keys")
                            + (target.isWhole() ? "" : " in these slots"),
                    "if no client needs them, --flush deletes them first; --merge keeps them, and replaces those of the same name; restore also has --only-missing");
        }
    }

    public Progress.Phase begin(String name, List<? extends Input> inputs) {
        return progress.begin(name, inputs.stream().mapToLong(Input::bytes).sum());
    }

    /// Reads all inputs to their end without writing. If one has a log, the data is the result of that in a temporary node.
    public Checked check(Target target, List<? extends Input> inputs, Approval approval)
            throws IOException {
        RestoreHold.requireNone(target, SlotSet.EMPTY);
        try {
            return requireAccepted(check(target, inputs, List.of(), Purpose.COPY, approval));
        } catch (NeedsStaging e) {
            return requireAccepted(
                    checkResult(target, inputs, List.of(), Purpose.COPY, approval, e));
        }
    }

    /// Same, if the later writes of the source are copied too.
    public Checked checkToFollow(Target target, List<? extends Input> inputs, Approval approval)
            throws IOException {
        RestoreHold.requireNone(target, SlotSet.EMPTY);
        copiesWrites = true;
        return requireAccepted(
                check(target, inputs, List.of(), Purpose.COPY_WITH_WRITES, approval));
    }

    /// {@return the same data} Throws if its check has found an omission that is not accepted.
    public Checked requireAccepted(Checked data) throws BackupException {
        verdict(data.trial().tally()).requireAccepted();
        return data;
    }

    private Checked check(
            Target target,
            List<? extends Input> inputs,
            List<? extends Input> log,
            Purpose purpose,
            Approval approval)
            throws IOException {
        if (options.merges()) {
            ShiftedKeys.find(target)
                    .ifPresent(shard ->
                            losses.add(
                                    OmissionKind.SHIFTED_TTLS,
                                    "those of the target " + shard.address()));
        }
        List<Input> all = Stream.<Input>concat(inputs.stream(), log.stream()).toList();
        var trial =
                new Pass(
                        target,
                        options,
                        (inputs.size() == 1 || !log.isEmpty())
                                && !options.merges()
                                && target.isWhole(),
                        log.isEmpty() ? Pass.Log.NONE : Pass.Log.HIDDEN,
                        null,
                        new LoadCounts(
                                _ -> {},
                                repair ->
                                        progress.note(
                                                "warning: a value is repaired: "
                                                        + repair.message()),
                                losses));
        var phase = begin("checking", all);
        var sample = new KeySample(KeySample.KEYS_MAX);
        // A failure would interrupt the other inputs, which closes their files. The temporary node
        // still needs them.
        var needsStaging = new AtomicReference<@Nullable NeedsStaging>();
        List<DryRunOutput> dryRuns =
                Parallel.map(
                        all,
                        INPUTS_AT_ONCE,
                        input -> {
                            var dryRun = new DryRunOutput(trial, sample);
                            var replay = new Replay(trial, input, dryRun);
                            if (purpose == Purpose.COPY) {
                                replay.log().onlyCountWrites();
                            }
                            try {
                                input.read(replay, phase);
                            } catch (NeedsStaging e) {
                                needsStaging.compareAndSet(null, e);
                                return dryRun;
                            }
                            dryRun.finish();
                            if (options.existing() == LoadOptions.Existing.KEEP) {
                                long existing = dryRun.existing().found().count();
                                trial.tally().keys().add(-existing);
                                trial.tally().kept().add(existing);
                            }
                            return dryRun;
                        });
        NeedsStaging need = needsStaging.get();
        if (need != null) {
            throw need;
        }
        if (purpose == Purpose.COPY && trial.tally().commands().sum() > 0) {
            noteLibraryConflicts(inputs, dryRuns);
            throw new NeedsStaging("the target must get only whole keys");
        }
        requireChosenKeys(trial.tally());
        target.requireDatabases(
                dryRuns.stream().flatMap(dryRun -> dryRun.databases().stream()).toList());
        trial.tally().omissions().all().forEach(omission -> warnOfOmission(omission.text()));
        losses.all().forEach(loss -> warnOfOmission(loss.text()));
        InputOverlap.requireNone(inputs, dryRuns.stream().map(DryRunOutput::slots).toList());
        noteLibraryConflicts(inputs, dryRuns);
        var memory = new MemoryCheck(trial, purpose, staging, progress);
        memory.run(all, dryRuns);
        overfills = memory.overfills();
        KeyChanges changes =
                new KeyComparison(trial, sample, dryRuns, progress)
                        .run(
                                all.stream().anyMatch(Input::repeatsKeys),
                                laterWrites == null ? KeyCount.NONE : laterWrites.found());
        approval.show(changes);
        return new Checked(inputs, log, trial, changes, approval);
    }

    private void noteLibraryConflicts(List<? extends Input> inputs, List<DryRunOutput> dryRuns) {
        LoadedLibraries.conflicts(
                        inputs.stream().map(Input::name).toList(),
                        dryRuns.stream().map(DryRunOutput::libraries).toList(),
                        losses)
                .forEach(progress::note);
    }

    /// Throws if [#restore] would refuse a pattern or the database. It is for a command that changes something else first.
    public void requireChosenKeys(List<? extends Input> backup, List<? extends Input> log)
            throws IOException {
        if (options.keys() == null && options.database() == null) {
            return;
        }
        Target target = target();
        List<? extends Input> inputs =
                log.isEmpty()
                        ? backup
                        : List.of(staging.of(backup, log, target.taken(SlotSet.ALL), options));
        var pass = new Pass(target, options, false, Pass.Log.NONE, null, new LoadCounts());
        var phase = begin("finding the chosen keys", inputs);
        for (Input input : inputs) {
            input.read(new Replay(pass, input, new NoOutput()), phase);
        }
        requireChosenKeys(pass.tally());
    }

    private void requireChosenKeys(LoadCounts read) throws BackupException {
        if (hasChosenKeys) {
            return;
        }
        Optional<Guess> guess =
                options.database() != null && read.entries().sum() == 0
                        ? Optional.of(Guess.ofDatabase(options.database()))
                        : Objects.requireNonNullElse(options.keys(), KeyFilter.ALL).unmatched();
        if (guess.isPresent()) {
            guess.get().requireAccepted(options.accepted(), progress);
        }
        hasChosenKeys = true;
    }

    private void warnOfOmission(String what) {
        progress.note("warning: this leaves out " + what);
    }

    /// Makes the target ready to be written to. Its state is read again, because the check may have
    /// taken long.
    public Pass prepare(Pass trial) throws IOException {
        Target target = withRoom(target());
        state = State.PARTIAL;
        return begin(trial, target, Pass.Log.NONE, null);
    }

    /// Same as [#prepare], for a log that clients may watch. No key may expire before that log says so.
    public Pass prepareForLog(Pass trial, ExpiryHold expiry) throws IOException {
        Target target = target();
        boolean shifts = !expiry.take(target);
        if (shifts) {
            ExpiryRestorer.check(target);
            progress.note(
                    Advice.of(
                            "note: any TTLs are shifted until the end, because the target is no Dunlin of this release, or the user lacks +changefeed|apply."
                                    + " If the import is killed, run ",
                            clusterctl("import --release-times")));
        } else {
            target = target.greetedWith(ExpiryHold.SEE_EXPIRED);
        }
        state = shifts ? State.PARTIAL_TIMES_HELD : State.PARTIAL;
        return begin(trial, target, Pass.Log.VISIBLE, new DeferredExpiry(shifts));
    }

    /// {@return the target, with the room above `maxmemory` that the check has counted on}
    Target withRoom(Target target) throws IOException {
        return overfills ? target.greetedWith(Probes.OVERFILL) : target;
    }

    /// Same as [#prepare], and holds the slots first.
    private Pass prepareHeld(Pass trial) throws IOException {
        Target open = target();
        RestoreHold.requireNone(open, options.slots().set());
        var hold = new RestoreHold(open, progress);
        long serial = hold.take(options.slots().set());
        Target target;
        try {
            target =
                    new Target(
                            servers,
                            open.shards(),
                            new Target.Scope(
                                    options.slots().set(),
                                    SlotSet.EMPTY,
                                    serial,
                                    trial.log() == Pass.Log.HIDDEN));
            // A client may have written since the last check.
            requireEmpty(target);
        } catch (BackupException e) {
            hold.undo(serial, e);
            throw e;
        }
        state = State.PARTIAL_SLOTS_HELD;
        return begin(trial, withRoom(target), trial.log(), null);
    }

    private Pass begin(Pass trial, Target target, Pass.Log log, @Nullable DeferredExpiry times)
            throws IOException {
        copiesWrites |= log != Pass.Log.NONE;
        evictedBefore = evicted(target);
        if (options.existing() == LoadOptions.Existing.FLUSH) {
            target.flush();
        }
        flushesBefore = TargetFlushes.count(target);
        return new Pass(
                target,
                options,
                trial.alone(),
                log,
                times,
                recorder.counting(
                        trial.tally()
                                .forWriting(what -> {
                                    if (!trial.tally().omissions().has(what)) {
                                        warnOfOmission(what);
                                    }
                                })));
    }

    /// Throws if the target may have lost what it has acknowledged.
    public void confirm(Pass pass) throws IOException {
        servers.requireUnchanged(pass.target().shards());
        requireKept(pass);
        for (Shard shard : pass.target().shards()) {
            NodeMemory memory = NodeMemory.of(servers.info(shard).fields());
            if (!acceptsEvictions()
                    && memory.evicts()
                    && memory.usedBytes() > memory.limitBytes()) {
                throw new BackupException(
                        BackupException.Kind.INEXACT,
                        shard.address() + " is over its maxmemory, and is about to evict keys",
                        "raise maxmemory, or add shards");
            }
        }
        LibraryRestorer.reload(servers, pass.target().shards(), progress);
        state = State.TIMES_HELD;
        if (!verdict(pass.tally()).passes()) {
            recorder.markInexact();
        }
    }

    /// A later write to an evicted key would leave a wrong value, which is worse than the missing key that the user has accepted.
    private boolean acceptsEvictions() {
        return !copiesWrites && options.accepts(OmissionKind.TARGET_EVICTIONS);
    }

    /// Throws if the target has evicted keys, or another client has flushed it.
    public void requireKept(Pass pass) throws IOException {
        // A logged command is counted before it is sent, so the target is asked first.
        if (TargetFlushes.count(pass.target()) > flushesBefore
                && pass.tally().mayFlush().sum() == 0) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "another client has sent FLUSHALL, FLUSHDB or SWAPDB to the target",
                    "find that client, and keep it away; then load into an empty target");
        }
        long evicted = evicted(pass.target()) - evictedBefore;
        if (!acceptsEvictions() && evicted > 0) {
            throw new BackupException(
                    BackupException.Kind.INEXACT,
                    "the target has evicted " + evicted + " keys to make room",
                    "raise maxmemory, or add shards");
        }
        if (evicted > 0) {
            noteEvicted(pass, evicted);
        }
    }

    void noteEvicted(Pass pass, long keys) {
        pass.tally().losses().add(OmissionKind.TARGET_EVICTIONS, Long.toString(keys));
        progress.note("warning: " + keys + " keys were evicted to make room");
    }

    public void releaseTimes(Pass pass) throws IOException {
        if (pass.held() != null && pass.held().holdsAny()) {
            ExpiryRestorer.run(servers, pass.held().holdsFields(), progress);
        }
        state = State.COMPLETE;
    }

    /// Restores the expiry times, which is the last step of an import that has failed or was
    /// killed.
    public void releaseTimes() throws IOException {
        boolean fields =
                servers.withRetries(progress, () -> new Target(servers)).hasCommand("HPEXPIRETIME");
        state = State.TIMES_HELD;
        ExpiryRestorer.run(servers, fields, progress);
        state = State.COMPLETE;
    }

    static long evicted(Target target) throws IOException {
        return target.sum(info -> info.number("evicted_keys"));
    }
}
