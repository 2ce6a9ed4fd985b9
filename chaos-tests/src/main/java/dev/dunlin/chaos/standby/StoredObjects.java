// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import java.util.ArrayList;
import java.util.List;

/// What the S3 server has accepted from the archiver. It does not depend on what the archiver reports.
///
/// Thread: any.
final class StoredObjects {
    /// @param untilMs see [LogObjects#untilMs]
    record LogObject(String path, long untilMs) {}

    private final List<LogObject> log = new ArrayList<>();
    private final List<String> bases = new ArrayList<>();
    private long progressMs = System.currentTimeMillis();

    synchronized void add(String path, byte[] body) {
        if (path.endsWith("/SHA256SUMS")) {
            bases.add(path.substring(0, path.lastIndexOf('/')));
        } else if (LogObjects.isOne(path)) {
            long untilMs = LogObjects.untilMs(body);
            if (log.isEmpty() || untilMs > log.getLast().untilMs()) {
                log.add(new LogObject(path, untilMs));
                progressMs = System.currentTimeMillis();
            }
        }
    }

    /// {@return the Unix time at which the log last got a later time}
    synchronized long progressMs() {
        return progressMs;
    }

    /// {@return the objects that gave the log a later time, the oldest first}
    synchronized List<LogObject> log() {
        return List.copyOf(log);
    }

    /// {@return the paths of the bases that were completed, the oldest first}
    synchronized List<String> bases() {
        return bases.stream().distinct().toList();
    }
}
