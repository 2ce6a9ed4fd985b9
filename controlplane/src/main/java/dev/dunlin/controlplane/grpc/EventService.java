// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.events.Event;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.StallReader;
import dev.dunlin.controlplane.v1.EventServiceGrpc;
import dev.dunlin.controlplane.v1.ListEventsRequest;
import dev.dunlin.controlplane.v1.ListEventsResponse;
import dev.dunlin.controlplane.workflow.plan.Refused;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `EventService` of the API.
public final class EventService extends EventServiceGrpc.EventServiceImplBase {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;

    /// How often a watch checks whether its reader is still there.
    private static final long WATCH_POLL_MS = 1000;

    private final EventLog log;
    private final Runnable poll;
    private final Supplier<@Nullable ClusterSnapshot> polled;

    /// @param poll looks for new events in the cluster, and returns when these are in the log
    /// @param polled the result of the last poll; null if no node has answered
    public EventService(EventLog log, Runnable poll, Supplier<@Nullable ClusterSnapshot> polled) {
        this.log = log;
        this.poll = poll;
        this.polled = polled;
    }

    @Override
    public void list(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    Predicate<Event> wanted = wanted(request);
                    poll.run();
                    long last = log.lastNumber();
                    return ListEventsResponse.newBuilder()
                            .setLastNumber(last)
                            .addAllEvents(
                                    log
                                            .latestByTime(
                                                    wanted.and(event -> event.number() <= last),
                                                    limit(request))
                                            .stream()
                                            .map(EventService::message)
                                            .toList())
                            .putAllStallsUnavailable(stallsUnavailable())
                            .build();
                });
    }

    private Map<String, String> stallsUnavailable() {
        var obstacles = new HashMap<String, String>();
        ClusterSnapshot snapshot = polled.get();
        if (snapshot != null) {
            for (ClusterNode node : snapshot.topology().nodes()) {
                StallReader.obstacle(snapshot.infoOf(node))
                        .ifPresent(obstacle -> obstacles.put(node.name(), obstacle));
            }
        }
        return obstacles;
    }

    @Override
    public void watch(
            ListEventsRequest request, StreamObserver<dev.dunlin.controlplane.v1.Event> observer) {
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            Predicate<Event> wanted = wanted(request);
            long last = log.lastNumber();
            List<Event> next =
                    log.latest(wanted.and(event -> event.number() <= last), limit(request));
            for (long seen = last;
                    stream.awaitReady();
                    seen = next.isEmpty() ? seen : next.getLast().number()) {
                for (Event event : next) {
                    if (wanted.test(event) && stream.awaitReady()) {
                        stream.send(message(event));
                    }
                }
                next = log.await(seen, WATCH_POLL_MS);
            }
        });
    }

    private static int limit(ListEventsRequest request) {
        return request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit();
    }

    private static Predicate<Event> wanted(ListEventsRequest request) throws Refused {
        List<String> known = Stream.of(Event.Kind.values()).map(Event.Kind::name).toList();
        if (request.getLimit() < 0
                || request.getLimit() > LIMIT_MAX
                || !known.containsAll(request.getKindsList())) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the limit is at most "
                            + LIMIT_MAX
                            + ", and the kinds are "
                            + String.join(", ", known),
                    clusterctl("events --help"));
        }
        return event ->
                event.number() > request.getAfter()
                        && (request.getKindsCount() == 0
                                || request.getKindsList().contains(event.kind().name()));
    }

    private static dev.dunlin.controlplane.v1.Event message(Event event) {
        return dev.dunlin.controlplane.v1.Event.newBuilder()
                .setNumber(event.number())
                .setTimeMs(event.unixMs())
                .setKind(event.kind().name())
                .setObject(event.object())
                .setText(event.text())
                .putAllDetails(event.details())
                .build();
    }
}
