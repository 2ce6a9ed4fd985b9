// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Throttle;
import java.io.InterruptedIOException;

/// Counts what a comparison reads, and keeps that below its rates.
///
/// Thread: any.
final class ReadRate {
    private static final double SECOND_NS = 1e9;

    private final Throttle keys = new Throttle();
    private final Throttle bytes = new Throttle();
    private final CompareOptions options;
    private final Progress progress;

    ReadRate(CompareOptions options, Progress progress) {
        this.options = options;
        this.progress = progress;
    }

    void afterKeys(int count) throws InterruptedIOException {
        keys.spend((long) (count * SECOND_NS / options.keysPerSecond()));
    }

    void afterBytes(long count) throws InterruptedIOException {
        progress.phase().bytes().add(count);
        bytes.spend((long) (count * SECOND_NS / options.bytesPerSecond()));
    }
}
