// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.log.CommandText;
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
    /// A source that needed much less than the estimate stores data in another way, such as Redis with compressed lists.
    private static final double ESTIMATE_SHARE_MIN = 0.6;

    private final Target target;
    private final SlotSet.Builder slots = SlotSet.builder();

    private final Set<Integer> databases = new HashSet<>();
    private final List<Footprint> footprints;
    private final LoadedLibraries libraries = new LoadedLibraries();
    private final ExistingKeys existing;
    private final ExistingKeys deleted;
    private final LoadOptions options;
    private final KeySample sample;
    private final KeyCount.Counter keys = new KeyCount.Counter();
    private long savedMs;
    private long sourceBytes = Long.MAX_VALUE;

    // What a Dunlin source needed for so many keys.
    private long measuredBytes;
    private long measuredKeys;
    private boolean ofDunlin;

    /// @param sample is shared by all inputs
    public DryRunOutput(Pass trial, KeySample sample) {
        this.target = trial.target();
        this.options = trial.options();
        this.sample = sample;
        this.existing = new ExistingKeys(target);
        this.deleted = new ExistingKeys(target);
        this.footprints = target.shards().stream().map(_ -> new Footprint()).toList();
    }

    /// {@return what would have been written to the shard with this index}
    public Footprint footprint(int shard) {
        return footprints.get(shard);
    }

    /// {@return the memory that the snapshot's keys need in the shard with this index} Together, they are taken to need no more than on their source,
    /// except for the growth of sorted sets and sketches. If that was a Dunlin node, they need no less either, whatever their types.
    long snapshotBytes(int shard) {
        double all = footprints.stream().mapToLong(Footprint::snapshotBytes).sum();
        double most =
                (double) sourceBytes + footprints.stream().mapToLong(Footprint::growthBytes).sum();
        if (!ofDunlin) {
            // Redis does not count the memory of t-digests.
            most += footprints.stream().mapToLong(Footprint::sketchBytes).sum();
        }
        double least = (double) measuredBytes * keys.total().count() / Math.max(1, measuredKeys);
        return (long)
                (footprint(shard).snapshotBytes()
                        * (options.existing() == LoadOptions.Existing.KEEP
                                ? existing.missingShare()
                                : 1)
                        * Math.max(least / all, Math.clamp(most / all, ESTIMATE_SHARE_MIN, 1)));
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
        footprint(target.owner(slot)).expectSketch(bytes);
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
    public void sourceMemory(long bytes, long sourceKeys, boolean onlyData) {
        // An input may have several snapshots.
        sourceBytes = bytes + (sourceBytes == Long.MAX_VALUE ? 0 : sourceBytes);
        ofDunlin = onlyData;
        // Keys that are chosen by their name or database can be much smaller than the others.
        if (onlyData && options.keys() == null && options.database() == null) {
            measuredBytes += bytes;
            measuredKeys += sourceKeys;
        }
    }

    @Override
    public void send(int database, int slot, List<byte[]> command) throws IOException {
        slots.add(slot);
        sendToAll(database, command);
        footprint(target.owner(slot)).addLogged(command);
    }

    @Override
    public void rebuild(int database, int slot, List<byte[]> command) throws IOException {
        slots.add(slot);
        require(database, command);
        footprint(target.owner(slot)).addRebuilding(command);
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) throws IOException {
        require(database, command);
        sample.apply(database, command);
    }

    private void require(int database, List<byte[]> command) throws IOException {
        if (databases.add(database)) {
            target.requireDatabase(database);
        }
        String name = CommandText.name(command);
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
