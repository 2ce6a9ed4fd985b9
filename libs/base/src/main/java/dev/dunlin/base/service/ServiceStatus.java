// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceReport.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The reports that a node or a cluster has at one time. The metrics and `clusterctl check` judge them by these rules.
///
/// @param reports the newest first, and one for each process
public record ServiceStatus(List<ReceivedReport> reports, long nowMs) {
    /// The field of INFO for [#lacksStandby].
    public static final String STANDBY_MISSING_FIELD = "standby_missing";

    private static final String FIELD_PREFIX = "service_";

    /// A process that has been silent for longer is gone, or cannot reach the node.
    private static final long SILENCE_MS_MAX = 30_000;

    private static final long STOP_MS_MAX = 60_000;
    private static final int PROCESSES_MAX = 6;

    /// {@return what the nodes know together} A node that was down or has joined since knows less.
    public static ServiceStatus of(List<Map<String, String>> infos) {
        Set<List<Object>> seen = new HashSet<>();
        return new ServiceStatus(
                infos.stream()
                        .flatMap(info -> info.entrySet().stream())
                        .filter(field -> field.getKey().startsWith(FIELD_PREFIX))
                        .flatMap(field -> ReceivedReport.parse(field.getValue()).stream())
                        .sorted(Comparator.comparingLong(ReceivedReport::receivedMs).reversed())
                        .filter(each ->
                                seen.add(List.of(each.report().service(), each.report().process())))
                        .toList(),
                infos.stream()
                        .mapToLong(info -> Info.number(info, "server_time_usec", 0) / 1000)
                        .max()
                        .orElse(0));
    }

    /// {@return the fields of INFO}
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        reports.forEach(each -> fields.put(FIELD_PREFIX + fields.size(), each.encode()));
        return fields;
    }

    /// {@return the reports after this one has arrived}
    public List<ReceivedReport> adding(ServiceReport report) {
        Service service = report.service();
        List<ReceivedReport> next = new ArrayList<>();
        next.add(new ReceivedReport(report, nowMs, sinceMs(service)));
        valid(service)
                .filter(old -> isRecent(old) && !old.report().process().equals(report.process()))
                .limit(report.state() == State.ENDED ? 0 : PROCESSES_MAX - 1)
                .forEach(next::add);
        reports.stream().filter(old -> old.report().service() != service).forEach(next::add);
        return List.copyOf(next);
    }

    public Optional<ReceivedReport> newest(Service service) {
        return valid(service).findFirst();
    }

    /// {@return the processes whose problems count} One that has exited counts only until another one runs.
    public List<ServiceReport> current(Service service) {
        List<ServiceReport> recent =
                valid(service).filter(this::isRecent).map(ReceivedReport::report).toList();
        List<ServiceReport> running =
                recent.stream().filter(each -> each.state().isRunning()).toList();
        return running.isEmpty() ? recent.stream().limit(1).toList() : running;
    }

    public long count(Service service, Problem.Kind kind) {
        return current(service).stream()
                .flatMap(each -> each.problems().stream())
                .filter(problem -> problem.kind() == kind)
                .count();
    }

    /// {@return whether an archive was started more than a minute ago, and has no restorable time}
    ///
    /// @param archiveLagMs see [FeedStatus]
    public boolean hasEmptyArchive(long archiveLagMs) {
        return archiveLagMs < 0
                && nowMs - sinceMs(Service.ARCHIVE) > STOP_MS_MAX
                && !isAnyIn(Service.ARCHIVE, State.WORKING);
    }

    /// {@return whether a primary is in the active cluster of a pair, and no standby gets its writes}
    ///
    /// @param readers how many followers are connected to it, also if they have not reported yet
    public boolean lacksStandby(FeedStatus feed, int readers) {
        if (feed.role() != Pairing.Role.ACTIVE
                || isAnyIn(Service.STANDBY, State.WORKING)
                || isAnyIn(Service.STANDBY, State.PREPARING)) {
            return false;
        }
        if (feed.standby().untilMs() > 0) {
            return nowMs - feed.standby().untilMs() > STOP_MS_MAX;
        }
        boolean archiverReads = feed.archiveLagMs() >= 0 && feed.archiveLagMs() <= STOP_MS_MAX;
        return readers <= (archiverReads ? 1 : 0);
    }

    private boolean isAnyIn(Service service, State state) {
        return current(service).stream().anyMatch(each -> each.state() == state);
    }

    private long sinceMs(Service service) {
        return valid(service).mapToLong(ReceivedReport::sinceMs).min().orElse(nowMs);
    }

    /// The clock may have been set back.
    private boolean isRecent(ReceivedReport report) {
        return Math.abs(nowMs - report.receivedMs()) <= SILENCE_MS_MAX;
    }

    private Stream<ReceivedReport> valid(Service service) {
        return reports.stream()
                .filter(each -> each.report().service() == service)
                .takeWhile(each -> each.report().state() != State.ENDED);
    }
}
