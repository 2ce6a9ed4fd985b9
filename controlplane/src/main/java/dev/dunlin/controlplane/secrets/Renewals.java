// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.secrets;

import dev.dunlin.base.secrets.Renewal;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Reloads the files of passwords, tokens and certificates every second.
///
/// Thread: any; the files are reloaded on a thread of its own.
public final class Renewals implements AutoCloseable {
    private final Set<String> unusable = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("renewals").factory());

    /// {@return the newest value that `source` could load}
    ///
    /// Throws [IOException] when it cannot load one now.
    ///
    /// @param what names the files in the log
    public <T> Supplier<T> watch(String what, Renewal.Source<T> source) throws IOException {
        T first = source.load();
        var newest = new AtomicReference<>(first);
        var renewal =
                new Renewal<>(
                        what, Renewal.Source.of(() -> load(what, source), source::salvage), first);
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> renewal.check().ifPresent(newest::set), 1, 1, TimeUnit.SECONDS);
        return newest::get;
    }

    private <T> T load(String what, Renewal.Source<T> source) throws IOException {
        try {
            T value = source.load();
            unusable.remove(what);
            return value;
        } catch (IOException | RuntimeException e) {
            unusable.add(what);
            // An unchecked exception would end the timer's task silently.
            throw new IOException(e.getMessage(), e);
        }
    }

    /// {@return how many values are out of date, because their files are unusable}
    public int unusable() {
        return unusable.size();
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
