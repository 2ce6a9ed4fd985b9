// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.load.Output.Write;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the writes of one transaction of the source, and passes them on as one. A target with several shards takes only those of
/// one slot together.
///
/// Thread: that of its input.
final class Transaction {
    /// A log has these only as a client may send them, and CHANGEFEED APPLY refuses them.
    private static final Set<String> OF_CLIENTS =
            Set.of("EVAL", "EVALSHA", "FCALL", "FLUSHALL", "FLUSHDB", "SWAPDB");

    private final Pass pass;
    private final Output out;
    private final List<Write> writes = new ArrayList<>();

    /// A command that is split into several is a transaction too, so they nest.
    private int depth;

    Transaction(Pass pass, Output out) {
        this.pass = pass;
        this.out = out;
    }

    void begin() {
        depth++;
    }

    boolean isOpen() {
        return depth > 0;
    }

    void add(Write write) throws IOException {
        if (depth == 0) {
            send(List.of(write));
        } else {
            writes.add(write);
        }
    }

    void end() throws IOException {
        if (--depth == 0) {
            flush();
        }
    }

    /// Passes on what has been collected, because a command follows that cannot be a part of it.
    void flush() throws IOException {
        Map<Integer, List<Write>> bySlot = new LinkedHashMap<>();
        writes.forEach(
                write -> bySlot.computeIfAbsent(write.slot(), _ -> new ArrayList<>()).add(write));
        if (bySlot.size() > 1) {
            pass.tally().crossSlot().increment();
        }
        if (bySlot.size() > 1 && pass.target().allowsCrossSlot()) {
            send(writes);
        } else {
            if (bySlot.size() > 1 && pass.log() != Pass.Log.HIDDEN) {
                pass.tally()
                        .omissions()
                        .add(
                                "the atomicity of writes to several slots, which the target gets slot by slot",
                                CommandText.shown(writes.getFirst().command()));
            }
            for (List<Write> ofSlot : bySlot.values()) {
                send(ofSlot);
            }
        }
        writes.clear();
    }

    private void requireFit(List<Write> together) throws IOException {
        long bytes = Output.bytesOf(together);
        if (RequestLimit.LOWEST.allows(bytes)) {
            return;
        }
        RequestLimit limit = pass.target().requestLimit(together.getFirst().slot());
        if (limit.allows(bytes)) {
            return;
        }
        String what =
                (together.size() > 1 ? "the transaction that begins with " : "")
                        + CommandText.shown(together.getFirst().command())
                        + " of the log needs a request of "
                        + bytes
                        + " bytes";
        // The temporary node itself is no cluster.
        if (pass.log() == Pass.Log.HIDDEN && pass.target().isCluster()) {
            throw new NeedsStaging(what);
        }
        throw new BackupException(BackupException.Kind.PRECONDITION, what, limit.advice());
    }

    private void send(List<Write> together) throws IOException {
        requireFit(together);
        if (pass.target().appliesLogs()
                && together.stream()
                        .noneMatch(
                                write -> OF_CLIENTS.contains(CommandText.name(write.command())))) {
            out.apply(together);
            return;
        }
        List<Write> ofClient = new ArrayList<>();
        for (Write write : together) {
            for (List<byte[]> command : LoggedStreamWrites.forClient(write.command())) {
                ofClient.add(new Write(write.database(), write.slot(), command));
            }
        }
        if (!ofClient.isEmpty()) {
            out.sendTogether(ofClient);
        }
    }
}
