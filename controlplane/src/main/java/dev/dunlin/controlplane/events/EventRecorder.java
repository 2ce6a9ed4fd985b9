// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.StallReader;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Turns polls of the cluster, changes of workflows and callers' orders into events.
///
/// Thread: any, but polls must come one at a time.
public final class EventRecorder {
    private final EventLog log;
    private final LongSupplier unixMs;
    private final SnapshotEvents polls = new SnapshotEvents();
    private final NodeEvents nodes;
    private final FlushEvents flushes;
    private final OutageEvents outages;
    private final SetAsideEvents copies;
    private final DroppedLogEvents droppedLogs;
    private final RestartLossEvents restartLosses;
    private final ReportedEvents reports;
    private final StallEvents stalls;

    /// Whether a workflow has started or ended since the last poll.
    private final AtomicBoolean workflowChanged = new AtomicBoolean();

    /// A recorder that asks no node for its stalls.
    public EventRecorder(EventLog log, LongSupplier unixMs) {
        this(log, unixMs, _ -> Map.of());
    }

    /// @param stallReader see [StallReader#read]
    public EventRecorder(
            EventLog log,
            LongSupplier unixMs,
            Function<Collection<HostPort>, Map<HostPort, StallReader.Listing>> stallReader) {
        stalls = new StallEvents(log, stallReader);
        this.log = log;
        this.unixMs = unixMs;
        this.flushes = new FlushEvents(log);
        reports = new ReportedEvents(log);
        nodes = new NodeEvents(log);
        outages = new OutageEvents(log, nodes);
        copies = new SetAsideEvents(log);
        droppedLogs = new DroppedLogEvents(log);
        restartLosses = new RestartLossEvents(log);
    }

    /// @param changing whether a workflow was running during the poll
    public void polled(ClusterSnapshot snapshot, boolean changing) {
        long pollMs = unixMs.getAsLong();
        var bus = new BusReports(snapshot, pollMs);
        List<Event> changes =
                polls
                        .next(snapshot, pollMs, workflowChanged.getAndSet(changing) || changing)
                        .stream()
                        .filter(event -> !isLoggedPromotion(event))
                        .toList();
        var found = new ArrayList<>(nodes.next(snapshot, bus, changes));
        try {
            found.addAll(changes);
            // If one poll dates both, a primary's return comes after its replacement.
            found.sort(
                    Comparator.comparing(event ->
                            event.kind() == Event.Kind.NODE_UP && EventTime.of(event).ofPoll()));
            found.addAll(outages.next(snapshot, bus, List.copyOf(found)));
            found.addAll(flushes.next(snapshot));
            found.addAll(reports.next(snapshot));
            found.addAll(droppedLogs.next(snapshot, pollMs));
            found.addAll(copies.next(snapshot));
            found.addAll(restartLosses.next(snapshot));
        } finally {
            // The sort is stable, so a cause stays before an effect that has the same time.
            found.sort(Comparator.comparingLong(Event::unixMs));
            found.forEach(log::add);
        }
        // Last, because it may have to ask nodes.
        stalls.next(snapshot, pollMs).forEach(log::add);
    }

    private boolean isLoggedPromotion(Event event) {
        String promotion = event.details().get(SnapshotEvents.PROMOTION);
        return promotion != null
                && !log.latest(
                                logged ->
                                        promotion.equals(
                                                logged.details().get(SnapshotEvents.PROMOTION)),
                                1)
                        .isEmpty();
    }

    /// Records a poll that no node has answered.
    public void unanswered() {
        long pollMs = unixMs.getAsLong();
        nodes.unanswered(pollMs).forEach(log::add);
        outages.unanswered(pollMs).ifPresent(log::add);
    }

    public void workflowChanged(Workflow.Status workflow) {
        workflowChanged.set(true);
        LossEvents.of(workflow, unixMs.getAsLong()).forEach(log::add);
        Order order = workflow.order();
        String kind = workflow.plan().kind().name();
        String outcome =
                switch (workflow.state()) {
                    case RUNNING ->
                            workflow.cursor() == 1
                                    ? "started by "
                                            + order.caller()
                                            + summary(workflow.plan())
                                            + (order.reason().isEmpty()
                                                    ? ""
                                                    : "; reason: " + order.reason())
                                    : null;
                    case CANCELLING -> null;
                    case SUCCEEDED -> "succeeded";
                    case CANCELLED -> "was cancelled";
                    case FAILED -> "failed: " + Objects.requireNonNull(workflow.failure()).text();
                };
        if (outcome != null) {
            log.add(
                    new Event(
                            unixMs.getAsLong(),
                            Event.Kind.WORKFLOW,
                            workflow.id(),
                            workflow.plan().title() + " " + outcome,
                            Map.of(
                                    "kind",
                                    kind,
                                    "state",
                                    workflow.state().name(),
                                    "caller",
                                    order.caller(),
                                    "reason",
                                    order.reason())));
        }
    }

    private static String summary(Plan plan) {
        if (plan.slotsToMove() > 0) {
            return ": " + plan.slotsToMove() + " slots";
        }
        return plan.steps().isEmpty()
                ? ""
                : ": " + plan.steps().getFirst().text() + (plan.steps().size() > 1 ? ", ..." : "");
    }

    /// Records an order that starts no workflow, such as a pause.
    ///
    /// @param action what was ordered, without arguments that may be secret
    public void ordered(String object, String action, String caller) {
        log.add(
                new Event(
                        unixMs.getAsLong(),
                        Event.Kind.ORDER,
                        object,
                        action + " ordered by " + caller,
                        Map.of("action", action, "caller", caller)));
    }
}
