// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.FollowerState;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.http.HttpPages;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceReport.State;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a follower: retries its start, and passes its [FollowerState] on to the nodes, the HTTP port and systemd.
///
/// Thread: the one that calls [#run]. Any thread may call [#stop].
public final class FollowerService {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    /// Builds a follower, and runs it until it is stopped.
    @FunctionalInterface
    public interface Work<T> {
        /// @param stop takes what stops the follower, as soon as that is built
        T run(Consumer<Runnable> stop) throws IOException;
    }

    private final Service service;
    private final Map<String, Servers> clusters;
    private final Notices notices;
    private final String process = processName();
    private final List<Reporter> reporters = new CopyOnWriteArrayList<>();
    private volatile Runnable stopWork = () -> {};
    private volatile boolean stopping;
    private volatile boolean exited;
    private volatile @Nullable Problem exitCause;

    private FollowerService(Service service, Map<String, Servers> clusters, Progress progress) {
        this.service = service;
        this.clusters = clusters;
        this.notices = progress.notices();
    }

    public static FollowerService ofArchive(Servers cluster, Progress progress) {
        return new FollowerService(Service.ARCHIVE, Map.of("own", cluster), progress);
    }

    public static FollowerService ofStandby(Servers own, Servers other, Progress progress) {
        return new FollowerService(Service.STANDBY, Map.of("own", own, "other", other), progress);
    }

    /// Makes the nodes forget the reports about the archive. Redis and Valkey refuse that, and have none.
    public static void endArchive(Servers cluster) {
        for (Service ended : List.of(Service.ARCHIVE, Service.REHEARSAL)) {
            var _ =
                    ReportLinks.sendOnce(
                            cluster,
                            new ServiceReport(
                                    ended, "", State.ENDED, List.of(), ServiceReport.Result.NONE));
        }
    }

    /// Containers set HOSTNAME, and so do the systemd units. The JDK would ask DNS, which can hang.
    private static String processName() {
        String host = System.getenv().getOrDefault("HOSTNAME", "");
        return HexFormat.of().toHexDigits(new SecureRandom().nextInt())
                + (host.matches("[\\w.-]{1,90}") ? "@" + host : "");
    }

    /// Makes [#run] return soon.
    public void stop() {
        stopping = true;
        stopWork.run();
    }

    /// {@return the result of the work; empty if it was stopped during an outage}
    ///
    /// @param http where to serve probes and metrics; null for nowhere
    public <T> Optional<T> run(@Nullable InetSocketAddress http, Work<T> work) throws IOException {
        var pages = new FollowerPages(service, notices::health, reporters);
        try (var open = new Resources();
                Closeable _ = SystemdWatchdog.start(System.getenv(), pages, notices);
                HttpPages _ = http == null ? null : serve(http, pages)) {
            try {
                return retry(work, http != null, open);
            } catch (IOException e) {
                exitCause = BackupException.of(e).problem();
                startReporters(open);
                throw e;
            } catch (RuntimeException | OutOfMemoryError e) {
                exitCause =
                        new Problem(
                                Problem.Kind.ERROR, String.valueOf(e.getMessage()), "see its log");
                throw e;
            } finally {
                exited = true;
            }
        }
    }

    private static HttpPages serve(InetSocketAddress address, FollowerPages pages)
            throws BackupException {
        try {
            return new HttpPages("the HTTP address", address, pages);
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    e.getMessage() + ": " + e.getCause(),
                    "choose another --http-port or --http-bind");
        }
    }

    private <T> Optional<T> retry(Work<T> work, boolean probed, Resources open) throws IOException {
        while (!stopping) {
            try {
                return Optional.of(work.run(stop -> started(stop, open)));
            } catch (BackupException e) {
                if (!isRetried(e, probed)) {
                    throw e;
                }
                notices.warn(e);
                startReporters(open);
            }
            Parallel.pause(RETRY_PAUSE);
        }
        return Optional.empty();
    }

    /// A seed that has never answered may be a mistake. Without probes, only the exit status can show that.
    private boolean isRetried(BackupException failure, boolean probed) {
        return failure.kind() == BackupException.Kind.FAILED
                || (failure.mayPass()
                        && (probed || clusters.values().stream().allMatch(Servers::wasReached)));
    }

    private void started(Runnable stop, Resources open) {
        stopWork = stop;
        if (stopping) {
            stop.run();
        }
        startReporters(open);
    }

    /// It is called once the command line has been accepted, so that a refused one leaves no finding.
    private void startReporters(Resources open) {
        if (reporters.isEmpty()) {
            clusters.forEach((name, cluster) ->
                    reporters.add(open.add(new Reporter(name, cluster, notices, this::report))));
        }
    }

    private ServiceReport report() {
        FollowerState health = notices.health();
        return new ServiceReport(
                service,
                process,
                exited ? State.EXITED : health.state(),
                Stream.concat(Stream.ofNullable(exitCause), health.problems().stream())
                        .distinct()
                        .toList(),
                ServiceReport.Result.NONE);
    }
}
