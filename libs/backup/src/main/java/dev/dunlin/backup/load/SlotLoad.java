// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.configuration.StoredLibraries;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Loads the slots that a recovery holds, and then releases them (ADR 58). All other slots stay as they are.
///
/// Thread: the caller's, which waits for those of the inputs.
public final class SlotLoad {
    private final Servers servers;
    private final LoadOptions options;
    private final Progress progress;
    private final Load load;
    private final List<Shard> planned = new ArrayList<>();
    private final SlotHold hold;

    /// @param serial that of the hold
    /// @param slotsByNode the slots, such as `0-5460`, by the address of the primary that gets them
    public SlotLoad(
            Servers servers,
            long serial,
            Map<String, String> slotsByNode,
            boolean skipMemoryCheck,
            Progress progress) {
        this.servers = servers;
        this.progress = progress;
        options = LoadOptions.ofAll(LoadOptions.Existing.MERGE, skipMemoryCheck);
        load = new Load(servers, options, progress);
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

    /// Reads the inputs to their end without writing. The nodes need not own the slots yet, and the cluster may be down.
    ///
    /// @return what would be written
    public LoadCounts check(List<Input> inputs) throws IOException {
        return load.check(new Target(servers, planned, hold), needed(inputs)).tally();
    }

    /// Writes the keys once the nodes own the slots. {@return what was written}
    public LoadCounts write(List<Input> inputs) throws IOException {
        List<Shard> shards = servers.withRetries(progress, this::owners);
        var target = new Target(servers, shards, hold);
        long evictedBefore = Load.evicted(target);
        var pass = new Pass(target, options, false, null, new LoadCounts(_ -> {}));
        load.write(pass, needed(inputs));
        if (!servers.withRetries(progress, this::owners).equals(shards)) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "a primary has restarted or was replaced during the load, and may lack keys",
                    "run the command again");
        }
        long evicted = Load.evicted(target) - evictedBefore;
        if (evicted > 0) {
            progress.note("warning: " + evicted + " keys were evicted to make room");
        }
        StoredLibraries.reload(servers, shards, progress);
        return pass.tally();
    }

    /// Lets clients use the slots. The owners come first, so a node that fails after them only leaves a finding.
    public void release() throws IOException {
        for (Shard shard : planned) {
            release(shard.address());
        }
        for (HostPort node : servers.members()) {
            try {
                release(node);
            } catch (IOException e) {
                progress.note(
                        "warning: "
                                + node
                                + " still holds the slots, until you run clusterctl recover: "
                                + e.getMessage());
            }
        }
    }

    private void release(HostPort node) throws IOException {
        if (servers.ask(node, Link::info).fields().containsKey(SlotHold.SERIAL_FIELD)) {
            servers.ask(
                    node,
                    link -> link.call("CLUSTER", "DURABILITY", "HOLD-SLOTS", hold.serial(), ""));
        }
    }

    private List<Input> needed(List<Input> inputs) {
        return inputs.stream().filter(input -> input.slots().intersects(hold.slots())).toList();
    }

    private List<Shard> owners() throws IOException {
        return servers.shards().stream()
                .filter(shard -> shard.slots().intersects(hold.slots()))
                .toList();
    }
}
