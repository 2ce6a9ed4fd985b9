// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.nemesis.Clusterctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Two clusters of processes on loopback, and the clusterctl of each region.
///
/// Thread: any.
public final class Regions implements AutoCloseable {
    private static final Duration COMMAND_TIME_MAX = Duration.ofMinutes(5);

    /// @param javaOptions make clusterctl reach the other region through the link
    record Region(String name, Cluster cluster, String javaOptions) {}

    /// How a command has ended.
    record Result(int status, String output) {}

    final Region east;
    final Region west;
    final RegionLink link;

    private final ServerUnderTest server;
    private final Path out;
    private final List<Target> targets = new ArrayList<>();
    private final AtomicInteger commands = new AtomicInteger();

    /// @param out gets the logs
    public Regions(
            ServerUnderTest server,
            ClusterSettings ofEast,
            ClusterSettings ofWest,
            Duration roundTrip,
            Path out)
            throws IOException {
        this.server = server;
        this.out = Files.createDirectories(out);
        for (String log : List.of("follow-east.log", "follow-west.log", "archive.log")) {
            Files.write(out.resolve(log), new byte[0]);
        }
        link = new RegionLink(roundTrip);
        try {
            Cluster first = form(ofEast);
            Cluster second = form(ofWest);
            east = new Region("east", first, link.javaOptions(first, second));
            west = new Region("west", second, link.javaOptions(second, first));
        } catch (RuntimeException e) {
            targets.forEach(Target::close);
            throw e;
        }
    }

    private Cluster form(ClusterSettings settings) {
        targets.add(Targets.open("process"));
        return Cluster.form(
                targets.getLast(),
                server,
                settings.withDefaults(Map.of("enable-debug-command", "yes")));
    }

    /// {@return a standalone node, which ends with the regions}
    Cluster standalone() {
        return form(ClusterSettings.standalone(Map.of()));
    }

    Region otherThan(Region region) {
        return region.equals(east) ? west : east;
    }

    /// {@return a directory that is removed at the end}
    Path scratch(String name) {
        return east.cluster().target().scratchDir().resolve(name);
    }

    /// Starts the follower of a region. Only that of the west makes its cluster a standby.
    Tool follow(Region region, String... options) {
        List<String> words =
                standby(
                        region,
                        region.equals(east) ? List.of("follow", "--active") : List.of("follow"));
        words.addAll(List.of(options));
        return start(region.javaOptions(), "follow-" + region.name() + ".log", words);
    }

    Tool archive(Path place, double baseHours) {
        return start(
                "",
                "archive.log",
                words(
                        east.cluster(),
                        "archive",
                        place.toString(),
                        "--base-hours",
                        Double.toString(baseHours)));
    }

    Result switchover(Region to) {
        return run(to.javaOptions(), standby(to, List.of("switchover", "--yes")));
    }

    Result run(Cluster cluster, String... arguments) {
        return run("", words(cluster, arguments));
    }

    private List<String> standby(Region region, List<String> arguments) {
        Cluster other = otherThan(region).cluster();
        List<String> words = words(region.cluster(), "standby");
        words.addAll(arguments);
        words.addAll(List.of("--from", addresses(other)));
        other.toolOptions().forEach(word -> words.add(word.replaceFirst("^--(node-)?", "--from-")));
        return words;
    }

    private static List<String> words(Cluster cluster, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addAll(List.of("--seed", addresses(cluster)));
        words.addAll(cluster.toolOptions());
        return words;
    }

    private static String addresses(Cluster cluster) {
        return cluster.nodes().stream().map(Clusterctl::addressOf).collect(Collectors.joining(","));
    }

    private Result run(String javaOptions, List<String> words) {
        String name = words.getFirst() + "-" + commands.incrementAndGet() + ".log";
        try {
            Files.deleteIfExists(out.resolve(name));
            try (Tool tool = start(javaOptions + " -XX:TieredStopAtLevel=1", name, words)) {
                return new Result(
                        tool.await(COMMAND_TIME_MAX), Files.readString(out.resolve(name)));
            }
        } catch (IOException e) {
            throw new HarnessException("cannot read " + name, e);
        }
    }

    private Tool start(String javaOptions, String log, List<String> words) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "DUNLIN_JAVA_OPTS="
                                        + System.getenv().getOrDefault("DUNLIN_JAVA_OPTS", "")
                                        + " "
                                        + javaOptions,
                                "DUNLIN_DIR=" + scratch("no-local-cluster"),
                                Path.of(System.getProperty("dunlin.home", "."), "clusterctl")
                                        .toAbsolutePath()
                                        .toString()));
        command.addAll(words);
        return east.cluster().target().startTool(out.resolve(log), command);
    }

    /// {@return how many lines of a log of clusterctl contain a text}
    long count(String log, String text) {
        try (Stream<String> lines = Files.lines(out.resolve(log))) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException e) {
            throw new HarnessException("cannot read " + log, e);
        }
    }

    /// {@return whether each slot of a region has a primary that is a standby, has all keys, and has a lag below a second}
    static boolean isInSync(Region region) {
        int slots = 0;
        for (ChaosNode node : region.cluster().nodes()) {
            try (NodeProbe probe = region.cluster().probe(node)) {
                String info = probe.ask("INFO", "cluster").orElse("");
                boolean current =
                        info.contains("standby_incomplete_slots:0\r")
                                && Pattern.compile("standby_lag_ms:\\d{1,3}\r")
                                        .matcher(info)
                                        .find();
                slots += current ? probe.myself().map(NodeLine::slots).orElse(0) : 0;
            }
        }
        return slots == HashSlot.COUNT;
    }

    @Override
    public void close() throws IOException {
        try {
            for (Region region : List.of(east, west)) {
                for (ChaosNode node : region.cluster().nodes()) {
                    Files.writeString(
                            out.resolve(region.name() + "-" + node.name() + ".log"), node.log());
                }
            }
        } finally {
            link.close();
            targets.forEach(Target::close);
        }
    }
}
