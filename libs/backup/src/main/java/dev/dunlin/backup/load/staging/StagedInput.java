// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.compare.LaterWrites;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.EarlierValues;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.replay.ServerInput;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ShardSnapshots;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of a replay in a temporary node. It is made in parts, each of which fits into that node.
///
/// Only the last part is kept, on disk. So if there are several, each reading replays them again.
///
/// Thread: one at a time.
public final class StagedInput implements Input, Closeable {
    /// The snapshot's keys of a part are as long as this share of the node's memory. The rest is for their overhead, and for what the log adds.
    private static final double SNAPSHOT_SHARE = 0.4;

    private final Pass pass;
    private final List<Input> inputs;
    private final SlotSet slots;
    private final boolean lacksFilteredSlots;
    private final Path scratch;
    private final Progress progress;

    /// The phases of a replay are not those of the command.
    private final Progress quiet;

    private final List<List<SlotGroups.Group>> parts = new ArrayList<>();
    private final long memoryBytes;
    private final Resources files = new Resources();
    private final Resources checks = new Resources();
    private @Nullable Input last;
    private @Nullable UndoCheck undoCheck;

    /// The keys of the last part that undone writes have created.
    private Set<EarlierValues.Key> created = Set.of();

    /// @param inputs in the order of their replay
    /// @param lacksFilteredSlots whether `groups` leave out slots that have keys
    StagedInput(
            Pass pass,
            List<Input> inputs,
            SlotSet slots,
            List<SlotGroups.Group> groups,
            boolean lacksFilteredSlots,
            Path scratch,
            Progress progress)
            throws IOException {
        this.pass = pass;
        this.inputs = inputs;
        this.slots = slots;
        this.lacksFilteredSlots = lacksFilteredSlots;
        this.scratch = scratch;
        this.progress = progress;
        quiet = new Progress(progress::note);
        memoryBytes = pass.target().sum(info -> info.number("maxmemory"));
        parts.add(new ArrayList<>());
        long bytes = 0;
        for (SlotGroups.Group group : groups) {
            if (memoryBytes > 0
                    && bytes > 0
                    && bytes + group.bytes() > memoryBytes * SNAPSHOT_SHARE) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            parts.getLast().add(group);
            bytes += group.bytes();
        }
    }

    /// {@return what the first reading finds out about the keys of an undo}
    ///
    /// @param losses gets the names of those with later writes
    public LaterWrites findLaterWrites(Target target, LoadOptions options, LoadLosses losses)
            throws IOException {
        LaterWrites later =
                checks.add(new LaterWrites(target, pass.target(), losses, scratch, quiet));
        undoCheck =
                new UndoCheck(
                        new Pass(target, options, false, Pass.Log.NONE, null, new LoadCounts()),
                        later);
        return later;
    }

    @Override
    public String name() {
        return inputs.getLast().name();
    }

    @Override
    public long bytes() {
        return inputs.stream().mapToLong(Input::bytes).sum();
    }

    @Override
    public SlotSet slots() {
        return slots;
    }

    @Override
    public boolean isStaged() {
        return true;
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        for (int part = 0; part < parts.size(); part++) {
            Input result = parts.size() == 1 && last != null ? last : stage(part);
            if (inputs.getLast().undoesWrites()) {
                replay.deleteExpiredKeys();
            }
            result.read(replay, quiet.phase());
            for (EarlierValues.Key key : created) {
                replay.delete(key.database(), key.bytes());
            }
            phase.addBytes(bytes() / parts.size());
        }
        replay.inherit(pass.tally());
        if (lacksFilteredSlots) {
            replay.lacksFilteredSlots();
        }
    }

    /// Replays each part once, and only counts its keys.
    Staging.Replayed replayAll() throws IOException {
        Progress.Phase phase =
                progress.begin("restoring", parts.stream().mapToLong(List::size).sum());
        long keys = 0;
        for (int part = 0; part < parts.size(); part++) {
            replay(part);
            keys += pass.target().keys();
            phase.done().add(parts.get(part).size());
        }
        return new Staging.Replayed(keys, parts.size(), pass.tally().leftOut());
    }

    /// Halves the part until it fits.
    private void replay(int part) throws IOException {
        while (!fits(part)) {
            List<SlotGroups.Group> groups = parts.get(part);
            if (groups.size() <= 1) {
                throw tooLarge(slotsOf(groups));
            }
            parts.set(part, groups.subList(0, groups.size() / 2));
            parts.add(part + 1, groups.subList(groups.size() / 2, groups.size()));
        }
    }

    private Input stage(int part) throws IOException {
        files.close();
        replay(part);
        try (var snapshot =
                ShardSnapshots.take(pass.target().servers(), ShardSnapshots.Content.DATA, quiet)) {
            Input result =
                    ServerInput.download(snapshot, scratch, files, quiet, _ -> {}).getFirst();
            last = result;
            // The check may need the memory for a node that measures the result.
            pass.target().flush();
            return result;
        }
    }

    /// Replays a part. {@return false if the node has run out of memory}
    private boolean fits(int part) throws IOException {
        progress.detail(
                "replaying part " + (part + 1) + " of " + parts.size() + " in a temporary node");
        Target node = pass.target();
        // The connection of an attempt that has failed may still have commands.
        node.servers()
                .ask(
                        node.shards().getFirst().address(),
                        link -> link.call("CLIENT", "KILL", "TYPE", "normal"));
        node.flush();
        SlotSet wanted = slotsOf(parts.get(part));
        try (var out = new Pipelines(node)) {
            created = Set.of();
            EarlierValues earlier =
                    inputs.getLast().undoesWrites()
                            ? new EarlierValues(node, out, parts.get(part).size() > 1)
                            : null;
            for (Input input : inputs) {
                // The first part has the functions of all shards.
                if (part == 0 || input.slots().intersects(wanted)) {
                    var replay = new Replay(pass, new SlotsOfInput(input, wanted), out);
                    replay.log().savingIn(earlier);
                    input.read(replay, quiet.phase());
                }
            }
            out.drain();
            if (earlier != null) {
                if (undoCheck != null) {
                    undoCheck.check(earlier, wanted);
                }
                created = earlier.finish();
            }
            return true;
        } catch (BackupException e) {
            if (!e.next().equals(Link.MORE_MEMORY)) {
                throw e;
            }
            return false;
        }
    }

    static SlotSet slotsOf(List<SlotGroups.Group> groups) {
        var slots = SlotSet.builder();
        groups.forEach(group -> slots.addAll(group.slots()));
        return slots.build();
    }

    private BackupException tooLarge(SlotSet group) {
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                (group.count() == 1
                                ? "the slot " + group + " does"
                                : group.count() + " slots, which commands of the log connect, do")
                        + " not fit into the "
                        + (memoryBytes >> 20)
                        + " MB of the temporary node",
                "use a machine with more memory, or raise --replay-memory MB of restore, import or rehearse; an RDB file or a backup needs no replay");
    }

    @Override
    public void close() throws IOException {
        try (checks) {
            files.close();
        }
    }
}
