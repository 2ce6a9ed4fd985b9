// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.log.ReceivedLog;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.LogLink;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.formats.replication.ProtocolViolation;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One connection that receives a feed's log from a position on.
///
/// Thread: the follower's. The connection has a thread of its own, which only adds to the spool.
final class LogTail implements Closeable {
    /// An idle primary sends the time several times a second, unless its writes are paused.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final Duration ACK_PERIOD = Duration.ofSeconds(1);

    private final HostPort address;
    private final ReceivedLog log;
    private final Task<Boolean> receiver;
    private final ArrayDeque<LogRecord> records = new ArrayDeque<>();
    private long acknowledgedNs = System.nanoTime();

    /// @param onBytes called by the connection's thread
    LogTail(
            Servers servers,
            HostPort address,
            LogPosition from,
            ScratchSpace scratch,
            Runnable onBytes)
            throws IOException {
        this.address = address;
        log = new ReceivedLog(from.offset(), scratch.newFile());
        receiver = new Task<>(() -> receive(servers, from, onBytes));
    }

    private boolean receive(Servers servers, LogPosition from, Runnable onBytes)
            throws IOException {
        try (LogLink link = LogLink.resume(servers.connect(address), from, true)) {
            if (!link.history().equals(from.history())) {
                throw Servers.unsettled(address + " has begun another history");
            }
            link.copy(
                    (bytes, index, count) -> {
                        log.add(bytes, index, count);
                        onBytes.run();
                        if (System.nanoTime() - acknowledgedNs > ACK_PERIOD.toNanos()) {
                            acknowledgedNs = System.nanoTime();
                            link.acknowledge(log.receivedOffset());
                        }
                    },
                    SILENCE_MAX);
            return true;
        }
    }

    /// Parses the next piece of what has arrived, unless records of the last one are left. {@return the records that wait}
    ArrayDeque<LogRecord> records() throws IOException {
        if (records.isEmpty() && !log.isEmpty()) {
            try {
                records.addAll(log.take());
            } catch (ProtocolViolation e) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        "cannot read the log of " + address + ": " + e.getMessage(),
                        "see that node's log");
            }
        }
        return records;
    }

    boolean hasMore() {
        return !records.isEmpty() || !log.isEmpty();
    }

    /// {@return why the connection has ended, once all records have been taken; else null}
    @Nullable IOException end() {
        try {
            boolean _ = receiver.isDone() && !hasMore() && receiver.result();
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    @Override
    public void close() throws IOException {
        receiver.close();
        log.close();
    }
}
