// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.load.model.CopyVerdict;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.EarlierValues;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.InputOverlap;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Replays a log in a temporary node, so that the target gets only the result, or measures data in one (ADR 58).
///
/// Thread: one at a time.
public final class Staging {
    /// How many the node needs: the most that a cluster can have, and as many for [EarlierValues].
    public static final int DATABASES = 2 * EarlierValues.FIRST_COPY_DATABASE;

    private static final LoadOptions EVERYTHING =
            LoadOptions.ofAll(LoadOptions.Existing.REFUSE, true);

    /// Starts an empty standalone node. Its `maxmemory` limits how much is replayed at once.
    @FunctionalInterface
    public interface Starter {
        /// @param open stops the node
        Servers start(Resources open) throws IOException;
    }

    /// @param keys includes those that have expired since the end of the log
    /// @param parts how often the node was filled
    public record Replayed(long keys, int parts, List<CopyVerdict.Item> omissions) {}

    private final Starter starter;
    private final Path scratch;
    private final Resources open;
    private final Progress progress;

    /// Starts nothing yet.
    ///
    /// @param scratch the directory for temporary files
    public Staging(Starter starter, Path scratch, Resources open, Progress progress) {
        this.starter = starter;
        this.scratch = scratch;
        this.open = open;
        this.progress = progress;
    }

    /// Replays `inputs` and then `log`, and keeps nothing.
    public Replayed replay(List<? extends Input> inputs, List<? extends Input> log)
            throws IOException {
        return of(inputs, log, SlotSet.ALL, EVERYTHING).replayAll();
    }

    /// {@return the data that inputs with their own logs lead to, as a snapshot}
    public Input of(List<? extends Input> inputs) throws IOException {
        return of(inputs, List.of(), SlotSet.ALL, EVERYTHING);
    }

    /// Same, with a log that all `inputs` precede. The result may lack other keys than those that `slots` and `options` choose.
    public StagedInput of(
            List<? extends Input> inputs,
            List<? extends Input> log,
            SlotSet slots,
            LoadOptions options)
            throws IOException {
        Target node = keepingExpired(start(open));
        var pass =
                new Pass(
                        node,
                        options.forStaging(),
                        inputs.size() == 1 || !log.isEmpty(),
                        Pass.Log.HIDDEN,
                        null,
                        new LoadCounts());
        List<Input> all = Stream.<Input>concat(inputs.stream(), log.stream()).toList();
        var groups = new SlotGroups(node, options.keys());
        var phase =
                progress.begin(
                        "finding the slots to replay", all.stream().mapToLong(Input::bytes).sum());
        List<SlotSet> written = new ArrayList<>();
        List<SlotSet> changed = new ArrayList<>();
        for (Input input : all) {
            input.read(new Replay(pass, input, groups), phase);
            written.add(groups.takeWritten().intersect(slots));
            changed.add(written.getLast().union(groups.takeCleared()));
        }
        if (log.isEmpty()) {
            InputOverlap.requireNone(inputs, changed);
        }
        List<SlotGroups.Group> needed = groups.neededFor(slots);
        boolean lacksSlots =
                options.keys() != null
                        && !written.stream().allMatch(StagedInput.slotsOf(needed)::containsAll);
        return open.add(new StagedInput(pass, all, slots, needed, lacksSlots, scratch, progress));
    }

    /// {@return a meter with a node of its own, which stores values as the target does}
    ///
    /// @param until stops that node
    public MemoryMeter meter(Target target, Resources until) throws IOException {
        var meter = new MemoryMeter(start(until));
        meter.encodeLike(target);
        return meter;
    }

    private Servers start(Resources until) throws IOException {
        progress.begin("starting a temporary node", 0);
        return starter.start(until);
    }

    /// {@return the temporary node as a target in which no key expires}
    static Target keepingExpired(Servers servers) throws IOException {
        List<Shard> shards = servers.shards();
        servers.ask(
                shards.getFirst().address(),
                link -> link.call("CONFIG", "SET", "import-mode", "yes"));
        return new Target(servers, shards, new Target.Scope(SlotSet.ALL, SlotSet.EMPTY, 0, true));
    }
}
