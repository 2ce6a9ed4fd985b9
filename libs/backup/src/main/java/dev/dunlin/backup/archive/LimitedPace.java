// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Throttle;
import java.io.IOException;
import java.time.Duration;

/// Keeps the archiver's reading below a rate of bytes and a rate of requests.
///
/// Thread: one at a time.
final class LimitedPace implements DamageSearch.Pace {
    /// That is 50 requests a second.
    private static final Duration SEGMENT_TIME_MIN = Duration.ofMillis(20);

    private final long bytesPerSecond;
    private final Progress progress;
    private final Throttle throttle = new Throttle();

    LimitedPace(long bytesPerSecond, Progress progress) {
        this.bytesPerSecond = bytesPerSecond;
        this.progress = progress;
    }

    @Override
    public int segmentsAtOnce() {
        return 1;
    }

    @Override
    public void afterSegment(int bytes) throws IOException {
        throttle.spend(Math.max(SEGMENT_TIME_MIN.toNanos(), costNs(bytes)));
    }

    @Override
    public void verify(StoredBackup base) throws IOException {
        base.verify(progress, (_, _, count) -> throttle.spend(costNs(count)));
    }

    private long costNs(int bytes) {
        return Duration.ofSeconds(bytes).toNanos() / bytesPerSecond;
    }
}
