// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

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
final class DryRunOutput implements Output {
    /// A source that needed much less than the estimate stores data in another way, such as Redis with compressed lists.
    private static final double ESTIMATE_SHARE_MIN = 0.6;

    private final Target target;
    private final SlotSet.Builder slots = SlotSet.builder();

    private final Set<Integer> databases = new HashSet<>();
    private final List<Footprint> footprints;
    private final LoadedLibraries libraries = new LoadedLibraries();
    private final ExistingKeys existing;
    private long sourceBytes = Long.MAX_VALUE;

    DryRunOutput(Target target) {
        this.target = target;
        this.existing = new ExistingKeys(target);
        this.footprints = target.shards().stream().map(_ -> new Footprint()).toList();
    }

    /// {@return what would have been written to the shard with this index}
    Footprint footprint(int shard) {
        return footprints.get(shard);
    }

    /// {@return the memory that the snapshot's keys need in the shard with this index} Together, they are taken to need no more than on their source.
    long snapshotBytes(int shard) {
        double all = footprints.stream().mapToLong(Footprint::snapshotBytes).sum();
        return (long)
                (footprint(shard).snapshotBytes()
                        * existing.missingShare()
                        * Math.clamp(sourceBytes / all, ESTIMATE_SHARE_MIN, 1));
    }

    /// {@return the slots that would have been written to}
    SlotSet slots() {
        return slots.build();
    }

    Set<Integer> databases() {
        return databases;
    }

    LoadedLibraries libraries() {
        return libraries;
    }

    /// {@return how many of the keys that are written only if absent exist now}
    long existingKeys() throws IOException {
        return existing.count();
    }

    @Override
    public void ifAbsent(int database, int slot, byte[] key) throws IOException {
        existing.add(database, slot, key);
    }

    @Override
    public void sourceMemory(long bytes) {
        // An input may have several snapshots.
        sourceBytes = bytes + (sourceBytes == Long.MAX_VALUE ? 0 : sourceBytes);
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
        sendToAll(database, command);
        footprint(target.owner(slot)).addRebuilding(command);
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) throws IOException {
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
    }
}
