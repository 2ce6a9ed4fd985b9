// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.DataSize;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.LoggedCommand;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The output of the check that precedes a load. It writes nothing, and throws where it can tell
/// that the target would refuse.
///
/// Thread: that of its input.
public final class DryRunOutput implements Output {
    private final Target target;
    private final SlotSet.Builder slots = SlotSet.builder();

    private final Set<Integer> databases = new HashSet<>();

    // By the index of the target's shard.
    private final List<DataSize> snapshotSizes;
    private final List<DataSize> logSizes;

    private final LoadedLibraries libraries = new LoadedLibraries();
    private final ExistingKeys existing;
    private final ExistingKeys deleted;
    private final LoadOptions options;
    private final KeySample sample;
    private final KeyCount.Counter keys = new KeyCount.Counter();
    private long savedMs;

    /// @param sample is shared by all inputs
    public DryRunOutput(Pass trial, KeySample sample) {
        this.target = trial.target();
        this.options = trial.options();
        this.sample = sample;
        this.existing = new ExistingKeys(target);
        this.deleted = new ExistingKeys(target);
        this.snapshotSizes = target.shards().stream().map(_ -> new DataSize()).toList();
        this.logSizes = target.shards().stream().map(_ -> new DataSize()).toList();
    }

    /// {@return what the snapshot would have written to the shard with this index}
    public DataSize snapshotSize(int shard) {
        return snapshotSizes.get(shard);
    }

    /// Same for the log.
    public DataSize logSize(int shard) {
        return logSizes.get(shard);
    }

    /// {@return the share of the snapshot's keys that is written}
    double writtenShare() {
        return options.existing() == LoadOptions.Existing.KEEP ? existing.missingShare() : 1;
    }

    /// {@return whether a key of the snapshot may take the place of one that the target has}
    boolean mayOverwrite() {
        KeyCount found = existing.found();
        return options.existing() != LoadOptions.Existing.KEEP
                && (found.count() > 0 || found.equals(KeyCount.UNKNOWN));
    }

    /// {@return the slots that would have been written to}
    public SlotSet slots() {
        return slots.build();
    }

    /// {@return those that the data needs} The caller asks the target for them at the end, when the highest one is known.
    public Set<Integer> databases() {
        return databases;
    }

    public LoadedLibraries libraries() {
        return libraries;
    }

    /// {@return the keys of the snapshot}
    KeyCount keys() {
        return keys.total();
    }

    /// {@return which of them the target has} Only a merge asks for that.
    public ExistingKeys existing() {
        return existing;
    }

    /// {@return the Unix time of the snapshot; 0 if it has none}
    long savedMs() {
        return savedMs;
    }

    /// Call it at the end of the input.
    public void finish() throws IOException {
        existing.finish();
        deleted.finish();
    }

    /// {@return the keys of the target that an undo deletes}
    KeyCount deleted() {
        return deleted.found();
    }

    @Override
    public void delete(int database, int slot, byte[] key) throws IOException {
        deleted.add(database, slot, key);
    }

    @Override
    public void key(int database, int slot, byte[] key) throws IOException {
        keys.add(database, key);
        sample.add(database, key);
        if (options.merges()) {
            existing.add(database, slot, key);
        }
    }

    @Override
    public void sketch(int slot, long bytes) {
        snapshotSize(target.owner(slot)).addSketch(bytes);
    }

    @Override
    public boolean isDryRun() {
        return true;
    }

    @Override
    public void sourceTime(long unixMs) {
        savedMs = unixMs;
    }

    @Override
    public void send(int database, int slot, List<byte[]> command) throws IOException {
        slots.add(slot);
        sendToAll(database, command);
        logSize(target.owner(slot)).addLogged(command);
    }

    @Override
    public void rebuild(int database, int slot, List<byte[]> command) throws IOException {
        slots.add(slot);
        require(database, command);
        snapshotSize(target.owner(slot)).addRebuilding(command);
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) throws IOException {
        require(database, command);
        sample.apply(database, command);
    }

    private void require(int database, List<byte[]> command) throws IOException {
        String name = CommandText.name(command);
        databases.add(database);
        databases.addAll(LoggedCommand.namedDatabases(name, command));
        target.requireCommand(name);
        if (name.equals("FUNCTION")) {
            libraries.record(command);
        }
    }

    @Override
    public void clear(SlotSet cleared, int database) {
        // It needs no memory, and no command that a target may lack.
        slots.addAll(cleared);
        sample.flush(cleared, database);
    }
}
