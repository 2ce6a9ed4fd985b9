// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.move.DataSet;
import dev.dunlin.chaos.move.MoveTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command line of the measurement of moves.
@Command(
        name = "moves",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Moves slots to and fro between two primaries. Prints, for the first move of a new cluster and for the median of the later ones: how long it took,"
                    + " the processor time of all nodes, and the longest wait of a PING and of a write to a moving slot.",
            ""
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  chaos moves --side-by-side --beside /path/to/valkey-server",
            "  chaos moves --server dunlin --cargo large --way keys"
        })
final class MovesRun implements Callable<Integer> {
    private static final long NODE_TIMEOUT_MS = 15_000;
    private static final String ROW = "%-14s %-6s %-6s %16s %16s %12s %12s%n";

    @Mixin private final ServerOptions options = new ServerOptions();

    @Option(
            names = "--beside",
            paramLabel = "PATH",
            split = ",",
            description = "Further servers to measure.")
    private List<String> beside = new ArrayList<>();

    @Option(
            names = "--cargo",
            paramLabel = "few|many|large",
            split = ",",
            description =
                    "300 slots with 18,000 or 600,000 keys; or one slot with three strings of 50 MB and a hash of 500,000 fields. Default: all.")
    private List<DataSet> dataSets = List.of(DataSet.values());

    @Option(
            names = "--way",
            paramLabel = "whole|keys",
            split = ",",
            description =
                    "CLUSTER MIGRATESLOTS, where the server has it, or redis-cli --cluster reshard. Default: both.")
    private List<MoveTimer.Way> ways = List.of(MoveTimer.Way.values());

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Moves after the first one. Default: 5.")
    private int repeat = 5;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replicas of each primary. Default: 0.")
    private int replicas;

    @Override
    public Integer call() {
        if (repeat < 1 || replicas < 0 || replicas > 5) {
            throw options.usage("--repeat is at least 1, --replicas between 0 and 5");
        }
        List<ServerUnderTest> servers = new ArrayList<>(options.servers());
        beside.forEach(path -> servers.add(options.server(path)));
        options.out().println("Milliseconds: first move / median of the later ones");
        options.out().printf(ROW, "server", "cargo", "way", "time", "processor", "PING", "write");
        for (DataSet data : dataSets) {
            for (MoveTimer.Way way : ways) {
                servers.forEach(server -> measure(server, data, way));
            }
        }
        return ExitCode.OK;
    }

    private void measure(ServerUnderTest server, DataSet data, MoveTimer.Way way) {
        var settings = new ClusterSettings(3, replicas, NODE_TIMEOUT_MS, Map.of());
        try (var environment = Targets.open("process");
                var timer = new MoveTimer(Cluster.form(environment, server, settings), data)) {
            if (!timer.knows(way)) {
                return;
            }
            timer.load();
            List<MoveTimer.Timing> moves =
                    Stream.generate(() -> timer.move(way)).limit(repeat + 1L).toList();
            options.out()
                    .printf(
                            ROW,
                            server.label(),
                            data,
                            way,
                            cell(moves, MoveTimer.Timing::wallMs),
                            cell(moves, MoveTimer.Timing::processorMs),
                            cell(moves, MoveTimer.Timing::pingMs),
                            cell(moves, MoveTimer.Timing::writeMs))
                    .flush();
        }
    }

    private static String cell(
            List<MoveTimer.Timing> moves, ToLongFunction<MoveTimer.Timing> figure) {
        long[] later = moves.stream().skip(1).mapToLong(figure).sorted().toArray();
        return figure.applyAsLong(moves.getFirst()) + " / " + later[later.length / 2];
    }
}
