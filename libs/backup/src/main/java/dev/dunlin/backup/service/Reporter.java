// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/// Keeps one cluster informed about a follower, and checks that the follower could still log in there.
///
/// Thread: its own, so it goes on while the follower's work hangs.
final class Reporter implements Closeable {
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final Duration POLL_PERIOD = Duration.ofMillis(500);
    private static final Duration LOGIN_PERIOD = Duration.ofSeconds(30);

    /// A renewal replaces several files, one after the other. So one failure means nothing.
    private static final int FAILURES_MIN = 3;

    private final String name;
    private final Servers cluster;
    private final Notices notices;
    private final Supplier<ServiceReport> source;
    private final ReportLinks links;
    private final Task<Boolean> task;
    private long loginNs = System.nanoTime();
    private int failures;
    private volatile boolean delivered;

    /// @param name tells the clusters of a follower apart
    Reporter(String name, Servers cluster, Notices notices, Supplier<ServiceReport> source) {
        this.name = name;
        this.cluster = cluster;
        this.notices = notices;
        this.source = source;
        links = new ReportLinks(cluster);
        task = new Task<>(this::run);
    }

    String name() {
        return name;
    }

    /// {@return whether a node has taken the last report} Any thread.
    boolean isDelivered() {
        return delivered;
    }

    /// Any thread.
    boolean isRunning() {
        return !task.isDone();
    }

    /// Any thread.
    Optional<Instant> certificateExpiry() {
        return cluster.credentials().expiry();
    }

    private boolean run() throws IOException {
        while (true) {
            ServiceReport report = source.get();
            // The follower's work reports a cluster that does not answer.
            delivered = links.send(report).isEmpty();
            checkLogin();
            long sentNs = System.nanoTime();
            do {
                Parallel.pause(POLL_PERIOD);
            } while (System.nanoTime() - sentNs < PERIOD.toNanos()
                    && source.get().state() == report.state());
        }
    }

    /// Open connections outlast their password and certificate. Without this, only the next failover would show that.
    private void checkLogin() {
        String next = "check the follower's password and TLS files; it reads them again by itself";
        Optional<String> failure =
                cluster.credentials()
                        .problem()
                        .map(text -> "the earlier secrets stay in use: " + text);
        if (failure.isEmpty()
                && (failures > 0 || System.nanoTime() - loginNs >= LOGIN_PERIOD.toNanos())) {
            loginNs = System.nanoTime();
            Optional<BackupException> refusal = links.tryNewConnection();
            // The address may lead to another cluster now.
            next =
                    refusal.filter(e ->
                                    cluster.isForOneCluster()
                                            && e.kind() == BackupException.Kind.UNSETTLED)
                            .map(BackupException::next)
                            .orElse(next);
            failure = refusal.map(e -> "new connections fail: " + e.getMessage());
        }
        failures = failure.isEmpty() ? 0 : Math.min(failures + 1, FAILURES_MIN);
        if (failure.isEmpty()) {
            notices.clear("login " + name);
        } else if (failures == FAILURES_MIN) {
            notices.raise("login " + name, Problem.Kind.ERROR, failure.get(), next);
        }
    }

    /// Sends a last report, unless the cluster has never answered.
    @Override
    public void close() throws IOException {
        task.close();
        try (links) {
            delivered = cluster.wasReached() && links.send(source.get()).isEmpty();
        }
    }
}
