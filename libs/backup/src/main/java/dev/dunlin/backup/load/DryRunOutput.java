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
    private final Target target;
    private final SlotSet.Builder slots = SlotSet.builder();

    private final Set<Integer> databases = new HashSet<>();
    private final List<Footprint> footprints;
    private final LoadedLibraries libraries = new LoadedLibraries();

    DryRunOutput(Target target) {
        this.target = target;
        this.footprints = target.shards().stream().map(_ -> new Footprint()).toList();
    }

    /// {@return what would have been written to the shard with this index}
    Footprint footprint(int shard) {
        return footprints.get(shard);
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
    }
}
