// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Event;
import dev.dunlin.controlplane.v1.EventServiceGrpc;
import dev.dunlin.controlplane.v1.ListEventsRequest;
import dev.dunlin.controlplane.v1.ListEventsResponse;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl events`.
@Command(
        name = "events",
        description = {
            "Show failovers, stalls, changes of membership, backups, restores, and who ordered what.",
            "The control plane records these, so this does not work with --seed."
        },
        footer = {
            "",
            "It needs the role viewer.",
            "",
            "Examples:",
            "  clusterctl events",
            "  clusterctl events --kind failover --limit 10",
            "  clusterctl events --kind stall       why a node was slow",
            "  clusterctl events --kind flush       who ran FLUSHALL, and when",
            "  clusterctl events --kind load        restores, imports and merges",
            "  clusterctl events --watch -o json    one document a line"
        })
final class EventsCommand implements Callable<Integer> {
    private static final int LIMIT_MAX = 1000;

    private final Session session;

    @Option(
            names = {"-w", "--watch"},
            description = "Keep printing new events, until Ctrl-C.")
    boolean watch;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "50",
            description =
                    "How many of the latest events to show, up to 1000. Default: ${DEFAULT-VALUE}.")
    int limit = 50;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description =
                    "Only these: failover, node-joined, node-left, node-down, node-up, node-restarted, cluster-down, cluster-up, slots-moved, workflow, order, flush, set-aside, data-lost, loss-accepted, writes-dropped, backup, load, stall.")
    List<String> kinds = new ArrayList<>();

    @Mixin CommonOptions common = new CommonOptions();

    EventsCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (common.seed != null) {
            throw CliException.usage(
                    "events are recorded by a running control plane, but this command goes directly to the nodes",
                    clusterctl("events --server HOST:PORT"));
        }
        var request =
                ListEventsRequest.newBuilder()
                        .setLimit(limit)
                        .addAllKinds(
                                kinds.stream()
                                        .map(kind ->
                                                kind.toUpperCase(Locale.ROOT).replace('-', '_'))
                                        .toList())
                        .build();
        try (Connection connection = session.connect(common)) {
            if (watch) {
                watch(connection, request);
            } else {
                ListEventsResponse response = connection.call(c -> c.events().list(request));
                List<Event> events = inOrder(response.getEventsList());
                session.print(
                        common.output,
                        events.isEmpty()
                                ? "no events\n"
                                : events.stream()
                                        .map(EventsCommand::line)
                                        .collect(Collectors.joining()),
                        Document.list(
                                "EventList",
                                events.stream().map(EventsCommand::document).toList()));
                if (kinds.isEmpty() || request.getKindsList().contains("STALL")) {
                    noteUnavailable(response.getStallsUnavailableMap());
                }
            }
        }
        return ExitCode.OK.status();
    }

    /// Without this, a list without stalls would seem to prove that there were none.
    private void noteUnavailable(Map<String, String> reasons) {
        var nodes = new TreeMap<String, List<String>>();
        reasons.forEach(
                (node, reason) -> nodes.computeIfAbsent(reason, _ -> new ArrayList<>()).add(node));
        nodes.forEach((reason, those) ->
                session.note(
                        Words.printable(
                                "stalls are unavailable for "
                                        + (those.size() == 1
                                                ? those.getFirst()
                                                : those.size() + " nodes")
                                        + ": "
                                        + reason)));
    }

    /// {@return the events in the order in which they happened}
    private static List<Event> inOrder(List<Event> events) {
        return events.stream().sorted(Comparator.comparingLong(Event::getTimeMs)).toList();
    }

    /// The stream has the order of recording, in which the end of a workflow precedes the failover that it made. So it only tells
    /// when to list, which polls the cluster first.
    private void watch(Connection connection, ListEventsRequest request) {
        long last = printNext(connection, request);
        var later = request.toBuilder().setLimit(LIMIT_MAX);
        try {
            var events =
                    EventServiceGrpc.newBlockingStub(connection.channel())
                            .watch(later.setAfter(last).build());
            while (!session.terminal().out().checkError() && events.hasNext()) {
                if (events.next().getNumber() > last) {
                    last = printNext(connection, later.setAfter(last).build());
                }
            }
        } catch (StatusRuntimeException e) {
            throw connection.refused(e);
        }
    }

    /// {@return the number after which events are new} A control plane of 1.3.0 does not report it.
    private long printNext(Connection connection, ListEventsRequest request) {
        ListEventsResponse response = connection.call(c -> c.events().list(request));
        List<Event> events = inOrder(response.getEventsList());
        events.forEach(event -> session.printNext(common.output, line(event), document(event)));
        return events.stream()
                .mapToLong(Event::getNumber)
                .reduce(Math.max(request.getAfter(), response.getLastNumber()), Math::max);
    }

    private static String line(Event event) {
        return String.format(
                "%s  %-14s  %s\n",
                Words.time(event.getTimeMs()),
                event.getKind().toLowerCase(Locale.ROOT).replace('_', '-'),
                Words.printable(event.getObject() + "  " + event.getText()));
    }

    private static Map<String, Object> document(Event event) {
        var document = Document.of("Event");
        document.put(
                "metadata", Document.map("number", event.getNumber(), "timeMs", event.getTimeMs()));
        document.put(
                "status",
                Document.map(
                        "kind",
                        event.getKind(),
                        "object",
                        event.getObject(),
                        "text",
                        event.getText(),
                        "details",
                        new TreeMap<>(event.getDetailsMap())));
        return document;
    }
}
