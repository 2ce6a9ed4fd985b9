// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.configuration.StoredLibraries;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// One restore or import: checks everything, then changes the target.
///
/// Thread: the caller's, which waits for those of the inputs.
public final class Load {
    private static final int INPUTS_AT_ONCE = 8;

    /// A full cache may evict up to this part of the keys. More shows that it is too small.
    private static final int EVICTED_PART_MAX = 8;

    /// How far the target has been changed.
    public enum State {
        UNCHANGED,
        PARTIAL,
        /// It has a part of the data, with [DeferredExpiry].
        PARTIAL_TIMES_HELD,
        /// It has all data, but not all expiry times are right yet.
        TIMES_HELD,
        COMPLETE
    }

    private final Servers servers;
    private final LoadOptions options;
    private final Progress progress;
    private State state = State.UNCHANGED;
    private long evictedBefore;
    private boolean fullCache;

    public Load(Servers servers, LoadOptions options, Progress progress) {
        this.servers = servers;
        this.options = options;
        this.progress = progress;
    }

    /// {@return whether the target will have all keys of the input, and no others}
    public boolean takesAll() {
        return options.existing() != LoadOptions.Existing.MERGE
                && options.keys() == null
                && options.database() == null;
    }

    public State state() {
        return state;
    }

    /// {@return what was written, or would be in a dry run}
    public LoadCounts run(List<? extends Input> inputs) throws IOException {
        return run(inputs, List.of());
    }

    /// Same, with a log that all `inputs` precede.
    ///
    /// @param log none or one
    public LoadCounts run(List<? extends Input> inputs, List<? extends Input> log)
            throws IOException {
        Pass trial = check(target(), inputs, log);
        if (options.dryRun()) {
            return trial.tally();
        }
        Pass pass = prepare(trial, trial.tally().commands().sum() > 0);
        write(pass, inputs);
        if (!log.isEmpty()) {
            write(pass, log);
        }
        confirm(pass);
        releaseTimes(pass);
        return pass.tally();
    }

    void write(Pass pass, List<? extends Input> inputs) throws IOException {
        var phase = begin("writing", inputs);
        Parallel.map(
                inputs,
                INPUTS_AT_ONCE,
                input -> {
                    try (var out = new Pipelines(pass.target())) {
                        input.read(new Replay(pass, input, out), phase);
                        out.drain();
                    }
                    return input;
                });
    }

    /// Throws if [#run] would refuse the target before it reads any data.
    public void requireTarget() throws IOException {
        Target _ = target();
    }

    /// {@return the target, once its slots have stable owners} Throws if it must be empty and is
    /// not.
    Target target() throws IOException {
        Target target = servers.withRetries(progress, () -> new Target(servers));
        long keys = target.sum(ServerInfo::keys);
        if (keys > 0 && options.existing() == LoadOptions.Existing.REFUSE) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the target is not empty: it has " + keys + (keys == 1 ? " key" : " keys"),
                    "--flush deletes them first; --merge keeps them, and replaces those of the same name");
        }
        return target;
    }

    Progress.Phase begin(String name, List<? extends Input> inputs) {
        return progress.begin(name, inputs.stream().mapToLong(Input::bytes).sum());
    }

    /// Reads all inputs to their end without writing.
    Pass check(Target target, List<? extends Input> inputs) throws IOException {
        return check(target, inputs, List.of());
    }

    Pass check(Target target, List<? extends Input> inputs, List<? extends Input> log)
            throws IOException {
        List<Input> all = Stream.<Input>concat(inputs.stream(), log.stream()).toList();
        var trial =
                new Pass(
                        target,
                        options,
                        (inputs.size() == 1 || !log.isEmpty())
                                && options.existing() != LoadOptions.Existing.MERGE,
                        null,
                        new LoadCounts(_ -> {}));
        var phase = begin("checking", all);
        List<DryRunOutput> dryRuns =
                Parallel.map(
                        all,
                        INPUTS_AT_ONCE,
                        input -> {
                            var dryRun = new DryRunOutput(target);
                            input.read(new Replay(trial, input, dryRun), phase);
                            return dryRun;
                        });
        trial.tally().omissions().all().forEach(omission -> warnOfOmission(omission.text()));
        long inexact = trial.tally().inexactStreams().sum();
        if (inexact > 0) {
            progress.note(
                    "warning: streams that are rebuilt with commands lose pending entries whose messages were deleted or trimmed; this may affect "
                            + inexact
                            + " of them");
        }
        List<SlotSet> slots = dryRuns.stream().map(DryRunOutput::slots).toList();
        for (int i = 0; i < inputs.size(); i++) {
            for (int j = 0; j < i; j++) {
                // It is unknown which value is newer, and the DEL of a slot's old owner would
                // delete the key of its new one.
                if (slots.get(i).intersects(slots.get(j))) {
                    throw new BackupException(
                            BackupException.Kind.PRECONDITION,
                            inputs.get(j).name()
                                    + " and "
                                    + inputs.get(i).name()
                                    + " both write to slot "
                                    + slots.get(i).intersect(slots.get(j)).next(0),
                            "name one file for each shard, saved or rewritten after slots last moved; import unrelated servers one by one with --merge");
                }
            }
        }
        LoadedLibraries.conflicts(inputs, dryRuns.stream().map(DryRunOutput::libraries).toList())
                .forEach(progress::note);
        fullCache = new MemoryCheck(target, options, progress).run(dryRuns);
        return trial;
    }

    private void warnOfOmission(String what) {
        progress.note("warning: this leaves out " + what);
    }

    /// Makes the target ready to be written to. Its state is read again, because the check may have
    /// taken long.
    Pass prepare(Pass trial, boolean withLog) throws IOException {
        Target target = target();
        if (withLog) {
            ExpiryRestorer.check(target);
        }
        fullCache &= !withLog;
        evictedBefore = evicted(target);
        boolean flush = options.existing() == LoadOptions.Existing.FLUSH;
        long toDelete = flush ? target.sum(ServerInfo::keys) : 0;
        if (toDelete > 0) {
            options.approveFlush().accept(toDelete);
        }
        state = withLog ? State.PARTIAL_TIMES_HELD : State.PARTIAL;
        if (flush) {
            target.flush();
        }
        return new Pass(
                target,
                options,
                trial.alone(),
                withLog ? new DeferredExpiry() : null,
                new LoadCounts(what -> {
                    if (!trial.tally().omissions().has(what)) {
                        warnOfOmission(what);
                    }
                }));
    }

    /// Throws if the target may have lost what it has acknowledged.
    void confirm(Pass pass) throws IOException {
        servers.requireUnchanged(pass.target().shards());
        checkEvictions(pass);
        for (Shard shard : pass.target().shards()) {
            NodeMemory memory = NodeMemory.of(servers.info(shard).fields());
            if (!fullCache && memory.evicts() && memory.usedBytes() > memory.limitBytes()) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        shard.address() + " is over its maxmemory, and is about to evict keys",
                        "raise maxmemory, or add shards");
            }
        }
        StoredLibraries.reload(servers, pass.target().shards(), progress);
        state = State.TIMES_HELD;
    }

    void checkEvictions(Pass pass) throws IOException {
        long evicted = evicted(pass.target()) - evictedBefore;
        if (evicted > (fullCache ? pass.tally().keys().sum() / EVICTED_PART_MAX : 0)) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "the target has evicted " + evicted + " keys to make room",
                    "raise maxmemory, or add shards");
        }
        if (evicted > 0) {
            progress.note("warning: " + evicted + " keys were evicted to make room");
        }
    }

    void releaseTimes(Pass pass) throws IOException {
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
