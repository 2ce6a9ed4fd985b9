// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Output.Write;
import dev.dunlin.backup.load.write.Probes;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Collects the writes of one transaction of the source, and passes them on as one. A target with several shards takes only those of
/// one slot together.
///
/// Thread: that of its input.
final class LoggedTransaction {
    /// A log has these only as a client may send them, and CHANGEFEED APPLY refuses them.
    private static final Set<String> OF_CLIENTS =
            Set.of("EVAL", "EVALSHA", "FCALL", "FLUSHALL", "FLUSHDB", "SWAPDB");

    private final Pass pass;
    private final Output out;
    private final List<Write> writes = new ArrayList<>();

    /// A command that is split into several is a transaction too, so they nest.
    private int depth;

    LoggedTransaction(Pass pass, Output out) {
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
                                null,
                                "the atomicity of writes to several slots, which the target gets slot by slot",
                                CommandText.shown(writes.getFirst().command()));
            }
            for (List<Write> ofSlot : bySlot.values()) {
                send(ofSlot);
            }
        }
        writes.clear();
    }

    private void send(List<Write> together) throws IOException {
        boolean applies =
                pass.target().appliesLogs()
                        && together.stream()
                                .noneMatch(write ->
                                        OF_CLIENTS.contains(CommandText.name(write.command())));
        if (fitsOneRequest(together)) {
            if (applies) {
                out.apply(together);
            } else {
                sendAsClient(together);
            }
        } else if (together.size() == 1) {
            throw tooLarge(together, "");
        } else if (pass.log() == Pass.Log.HIDDEN) {
            // No client sees the states in between.
            for (Write write : together) {
                send(List.of(write));
            }
        } else {
            requireQueueable(together, applies);
            sendAsClient(together);
        }
    }

    private RequestLimit limit(List<Write> together) throws IOException {
        return pass.target().requestLimit(together.getFirst().slot());
    }

    private boolean fitsOneRequest(List<Write> together) throws IOException {
        long bytes = Output.bytesOf(together);
        return RequestLimit.LOWEST.allows(bytes) || limit(together).allows(bytes);
    }

    /// After MULTI, each command is a request of its own. All must fit into `client-query-buffer-limit` and into the memory for clients.
    /// The target does not report that memory, so it is asked to queue them.
    ///
    /// @param applies whether the target could run them as a replica does
    private void requireQueueable(List<Write> together, boolean applies) throws IOException {
        for (Write write : together) {
            if (!fitsOneRequest(List.of(write))) {
                throw tooLarge(List.of(write), "");
            }
            if (applies && CommandText.name(write.command()).startsWith("JSON.")) {
                throw tooLarge(together, ", because JSON writes can have another result in MULTI");
            }
        }
        // The target may have more room now than after the load.
        if (!limit(together).allowsTransaction(Output.bytesOf(together))) {
            throw tooLarge(together, "");
        }
        Target target = pass.target();
        Optional<String> refusal;
        try (Link link =
                target.connect(target.shards().get(target.owner(together.getFirst().slot())))) {
            refusal =
                    Probes.refusalToQueue(
                            link, forClient(together).stream().map(Write::command).toList());
        }
        if (refusal.isPresent()) {
            throw tooLarge(together, ", and the target does not queue it (" + refusal.get() + ")");
        }
    }

    private IOException tooLarge(List<Write> together, String detail) throws IOException {
        String what =
                (together.size() > 1 ? "the transaction that begins with " : "")
                        + CommandText.shown(together.getFirst().command())
                        + " of the log needs a request of "
                        + Output.bytesOf(together)
                        + " bytes"
                        + detail;
        // The temporary node itself is no cluster.
        if (pass.log() == Pass.Log.HIDDEN && pass.target().isCluster()) {
            return new NeedsStaging(what);
        }
        return new BackupException(
                BackupException.Kind.PRECONDITION, what, limit(together).advice());
    }

    private void sendAsClient(List<Write> together) throws IOException {
        List<Write> ofClient = forClient(together);
        if (!ofClient.isEmpty()) {
            out.sendTogether(ofClient);
        }
    }

    private static List<Write> forClient(List<Write> together) {
        List<Write> ofClient = new ArrayList<>();
        for (Write write : together) {
            for (List<byte[]> command : LoggedStreamWrites.forClient(write.command())) {
                ofClient.add(new Write(write.database(), write.slot(), command));
            }
        }
        return ofClient;
    }
}
