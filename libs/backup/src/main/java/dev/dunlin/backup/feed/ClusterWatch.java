// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Polls all nodes of a cluster, also those that join later.
///
/// Thread: any. Each node is polled by a thread of its own, so one that hangs delays nothing.
public final class ClusterWatch implements Closeable {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final Duration POLL_PERIOD = Duration.ofMillis(500);
    private static final Duration WAIT_PERIOD = Duration.ofMillis(20);

    /// An older answer does not count.
    private static final Duration AGE_MAX = Duration.ofSeconds(3);

    /// A node that the others have not listed for so long has left the cluster.
    private static final Duration ABSENCE_MAX = Duration.ofSeconds(30);

    private final Servers servers;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// When each node was last listed by another one.
    private final Map<HostPort, Long> listedNs = new ConcurrentHashMap<>();

    private final Map<HostPort, NodeReport> reports = new ConcurrentHashMap<>();
    private final Map<HostPort, BackupException> failures = new ConcurrentHashMap<>();
    private final AtomicLong listingNs = new AtomicLong(System.nanoTime() - AGE_MAX.toNanos());
    private volatile @Nullable BackupException seedFailure;

    public ClusterWatch(Servers cluster) {
        servers = cluster.impatient(SILENCE_MAX);
        start(this::pollSeeds);
    }

    /// {@return the cluster, with connections that fail soon when a node hangs}
    public Servers servers() {
        return servers;
    }

    public PrimaryReports report() {
        List<NodeReport> recent =
                reports.values().stream()
                        .filter(node -> System.nanoTime() - node.askedNs() < AGE_MAX.toNanos())
                        .toList();
        return PrimaryReports.of(
                recent,
                Stream.concat(Stream.ofNullable(seedFailure), failures.values().stream())
                        .min(Comparator.comparing(BackupException::mayPass))
                        .orElse(null));
    }

    /// {@return a report in which each slot has a primary, as of this call or later}
    ///
    /// @throws BackupException after the cluster's retry timeout, or at once if waiting cannot help
    public PrimaryReports awaitWhole(Progress progress) throws IOException {
        return servers.withRetries(progress, this::awaitWholeBriefly);
    }

    /// Same, for a command that runs until it is stopped. It gives up only if no seed can be reached, which may be a mistake in the options.
    ///
    /// @return empty if it is stopped first
    public Optional<PrimaryReports> awaitWholeUnless(
            BooleanSupplier stopped, Progress progress, Notices notices) throws IOException {
        long beganNs = System.nanoTime();
        while (!stopped.getAsBoolean()) {
            try {
                return Optional.of(awaitWholeBriefly());
            } catch (BackupException e) {
                boolean late = System.nanoTime() - beganNs >= servers.retryTimeout().toNanos();
                if (!e.mayPass() || (late && !servers.wasReached())) {
                    throw e;
                }
                progress.detail(String.valueOf(e.getMessage()));
                notices.warn(e);
            }
        }
        return Optional.empty();
    }

    /// Same as [#awaitWhole], but it gives up after a few seconds.
    public PrimaryReports awaitWholeBriefly() throws IOException {
        long beganNs = System.nanoTime();
        while (true) {
            PrimaryReports report = report();
            if (report.problem() != null && !report.problem().mayPass()) {
                throw report.problem();
            }
            if (report.isWhole()
                    && report.primaries().stream()
                            .allMatch(node -> node.askedNs() - beganNs >= 0)) {
                return report;
            }
            if (System.nanoTime() - beganNs > AGE_MAX.plus(POLL_PERIOD).toNanos()) {
                throw new BackupException(
                        BackupException.Kind.UNSETTLED,
                        String.valueOf(report.notWhole().getMessage()),
                        report.notWhole().advice());
            }
            Parallel.pause(WAIT_PERIOD);
        }
    }

    /// Same, but until each node has had the time to answer or to fail. A first TLS handshake can take seconds.
    public PrimaryReports awaitAnswers() throws IOException {
        long beganNs = System.nanoTime();
        while (true) {
            try {
                return awaitWholeBriefly();
            } catch (BackupException e) {
                if (!e.mayPass()
                        || seedFailure != null
                        || !failures.isEmpty()
                        || System.nanoTime() - beganNs >= SILENCE_MAX.toNanos()) {
                    throw e;
                }
            }
        }
    }

    @FunctionalInterface
    private interface Poller {
        void run() throws InterruptedIOException;
    }

    private void start(Poller poller) {
        try {
            threads.execute(() -> {
                try {
                    poller.run();
                } catch (InterruptedIOException _) {
                    // The watch is closed.
                }
            });
        } catch (RejectedExecutionException _) {
            // The same.
        }
    }

    /// A seed may be a load balancer, so it is asked only for the list of nodes, and only while no node gives that.
    private void pollSeeds() throws InterruptedIOException {
        while (!threads.isShutdown()) {
            if (sinceListing() >= AGE_MAX.toNanos()) {
                try (Link link = servers.connect(servers.findMember())) {
                    servers.requireNodes("an archive and a standby follow each primary");
                    NodeReport _ = NodeReport.ask(link);
                    list(link);
                    seedFailure = null;
                } catch (IOException e) {
                    seedFailure = BackupException.of(e);
                }
            } else {
                seedFailure = null;
            }
            Parallel.pause(POLL_PERIOD);
        }
    }

    private void list(Link link) throws IOException {
        List<ClusterNode> nodes = Servers.nodes(link);
        // A node that was removed and reset lists only itself. The others have not left for that
        // reason.
        if (nodes.stream().allMatch(node -> node.slots().isEmpty())) {
            return;
        }
        listingNs.set(System.nanoTime());
        for (ClusterNode node : nodes) {
            HostPort address =
                    node.flags().isMyself() && node.address() == null
                            ? link.address()
                            : node.address();
            if (address != null && listedNs.put(address, System.nanoTime()) == null) {
                start(() -> pollNode(address));
            }
        }
    }

    private void pollNode(HostPort address) throws InterruptedIOException {
        while (isMember(address)) {
            try (Link link = servers.connect(address)) {
                while (isMember(address)) {
                    reports.put(address, NodeReport.ask(link));
                    failures.remove(address);
                    if (sinceListing() >= POLL_PERIOD.toNanos()) {
                        list(link);
                    }
                    Parallel.pause(POLL_PERIOD);
                }
            } catch (IOException e) {
                reports.remove(address);
                failures.put(address, BackupException.of(e));
                Parallel.pause(threads.isShutdown() ? Duration.ZERO : POLL_PERIOD);
            }
        }
        reports.remove(address);
        failures.remove(address);
        listedNs.remove(address);
    }

    /// While no node answers, none counts as having left.
    private boolean isMember(HostPort address) {
        return !threads.isShutdown()
                && listingNs.get() - requireNonNull(listedNs.get(address)) < ABSENCE_MAX.toNanos();
    }

    private long sinceListing() {
        return System.nanoTime() - listingNs.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        servers.close();
    }
}
