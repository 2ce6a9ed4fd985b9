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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Loads the slots that a recovery holds, and then releases them (ADR 58). All other slots stay as they are.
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

    /// Whether the expiry times can be set only after the release.
    private boolean timesShifted;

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
    /// @param log none, or one that all inputs precede
    /// @return what would be written
    public LoadCounts check(List<Input> inputs, List<? extends Input> log) throws IOException {
        var target = new Target(servers, planned, hold);
        if (!log.isEmpty()) {
            requireNoImport();
            ExpiryRestorer.check(target);
        }
        return load.check(target, needed(inputs), log).tally();
    }

    /// The keys that a migration has brought are newer than the log, and its replay would delete them.
    private void requireNoImport() throws IOException {
        for (Shard shard : planned) {
            Matcher importing =
                    IMPORTING.matcher(
                            servers.ask(shard.address(), link -> link.call("CLUSTER", "NODES"))
                                    .toString());
            while (importing.find()) {
                if (shard.slots().contains(Integer.parseInt(importing.group(1)))) {
                    throw new BackupException(
                            BackupException.Kind.PRECONDITION,
                            shard.address()
                                    + " was importing the slot "
                                    + importing.group(1)
                                    + ", and may have keys that are newer than the archive",
                            "add --spare HOST:PORT, so that a blank node gets the slots");
                }
            }
        }
    }

    /// Writes the keys once the nodes own the slots. {@return what was written}
    public LoadCounts write(List<Input> inputs, List<? extends Input> log) throws IOException {
        List<Shard> shards = servers.withRetries(progress, this::owners);
        var target = new Target(servers, shards, hold);
        long evictedBefore = Load.evicted(target);
        DeferredExpiry expiry = log.isEmpty() ? null : new DeferredExpiry();
        var pass = new Pass(target, options, false, expiry, new LoadCounts(_ -> {}));
        if (expiry == null) {
            load.write(pass, needed(inputs));
        } else {
            clear(target);
            load.write(pass, needed(inputs));
            load.write(pass, log);
            setExpiryTimes(target, expiry);
        }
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

    private void setExpiryTimes(Target target, DeferredExpiry expiry) throws IOException {
        try {
            if (expiry.holdsAny()) {
                ExpiryRestorer.run(target, expiry.holdsFields(), progress);
            }
        } catch (BackupException e) {
            // A node of an earlier release lets no script use a held slot.
            if (!String.valueOf(e.getMessage()).contains("loaded from a backup script")) {
                throw e;
            }
            timesShifted = true;
            progress.note(
                    "warning: an earlier release gets its TTLs only after the slots are served. If this command then fails, run clusterctl import --release-times");
        }
    }

    /// A log must not run twice on the keys of an interrupted load.
    private void clear(Target target) throws IOException {
        try (var out = new Pipelines(target)) {
            out.clear(hold.slots(), Output.ALL_DATABASES);
            out.drain();
        }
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
        if (timesShifted) {
            load.releaseTimes();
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
