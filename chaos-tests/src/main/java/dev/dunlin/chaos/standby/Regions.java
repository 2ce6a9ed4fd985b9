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
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Two clusters of processes on loopback, and the clusterctl of each region.
///
/// Thread: any.
public final class Regions implements AutoCloseable {
    static final Duration COMMAND_TIME_MAX = Duration.ofMinutes(10);

    /// How long a cluster or a follower may take to recover.
    static final Duration RECOVERY_TIME_MAX = Duration.ofMinutes(3);

    private static final String QUICK_START = " -XX:TieredStopAtLevel=1";

    /// @param javaOptions make clusterctl reach the other region through the link
    /// @param secrets empty if they are never renewed
    record Region(
            String name, Cluster cluster, String javaOptions, Optional<RegionSecrets> secrets) {
        /// {@return the options that log in as a user; as the admin if the region has no users for followers}
        List<String> login(RegionSecrets.User user) {
            return secrets.map(own -> own.optionsOf(user)).orElseGet(cluster::toolOptions);
        }

        /// {@return the primary of a slot, once it has one}
        ChaosNode ownerOf(int slot) {
            List<ChaosNode> found = new ArrayList<>();
            if (!Cluster.await(
                    RECOVERY_TIME_MAX,
                    Duration.ofMillis(500),
                    () -> cluster.ownerOf(slot).map(found::add).isPresent())) {
                throw new NotHealedException("slot " + slot + " has no primary in the " + name);
            }
            return found.getFirst();
        }

        /// {@return a SIGKILL, whose heal starts the node only when it has been replaced}
        Fault killPrimary(ChaosNode primary) {
            return Fault.alwaysEffective(
                    name + "-kill-primary",
                    primary.name(),
                    "SIGKILL",
                    primary::kill,
                    () -> {
                        awaitRecovery();
                        ProcessFaults.start(cluster, List.of(primary));
                    });
        }

        void awaitRecovery() {
            cluster.awaitConverged(RECOVERY_TIME_MAX)
                    .ifPresent(problem -> {
                        throw new NotHealedException(name + " does not recover: " + problem);
                    });
        }
    }

    final Region east;
    final Region west;
    final RegionLink link;

    private final ServerUnderTest server;
    private final Path out;
    private final List<Target> targets = new ArrayList<>();
    private final Clusterctl clusterctl;

    /// @param out gets the logs
    public Regions(
            ServerUnderTest server,
            ClusterSettings ofEast,
            ClusterSettings ofWest,
            Duration roundTrip,
            Path out)
            throws IOException {
        this(server, ofEast, ofWest, roundTrip, out, false);
    }

    /// @param renewable whether the clusters have [RegionSecrets]
    public Regions(
            ServerUnderTest server,
            ClusterSettings ofEast,
            ClusterSettings ofWest,
            Duration roundTrip,
            Path out,
            boolean renewable)
            throws IOException {
        this.server = server;
        this.out = Files.createDirectories(out);
        for (String log : List.of("follow-east.log", "follow-west.log", "archive.log")) {
            Files.write(out.resolve(log), new byte[0]);
        }
        link = new RegionLink(roundTrip);
        try {
            Target eastern = openTarget();
            Target western = openTarget();
            var eastSecrets = Optional.of(eastern).filter(_ -> renewable).map(RegionSecrets::new);
            var westSecrets = Optional.of(western).filter(_ -> renewable).map(RegionSecrets::new);
            Cluster first = form(eastern, ofEast, eastSecrets);
            Cluster second = form(western, ofWest, westSecrets);
            east = new Region("east", first, link.javaOptions(first, second), eastSecrets);
            west = new Region("west", second, link.javaOptions(second, first), westSecrets);
            clusterctl = new Clusterctl(first, out);
        } catch (RuntimeException e) {
            targets.forEach(Target::close);
            throw e;
        }
    }

    private Target openTarget() {
        targets.add(Targets.open("process"));
        return targets.getLast();
    }

    private Cluster form(Target target, ClusterSettings settings, Optional<RegionSecrets> secrets) {
        ClusterSettings all = settings.withDefaults(Map.of("enable-debug-command", "yes"));
        return secrets.isPresent()
                ? Cluster.form(target, server, all, secrets.get())
                : Cluster.form(target, server, all);
    }

    /// {@return a further node, which ends with the regions}
    Cluster singleNode(Map<String, String> directives) {
        return form(openTarget(), ClusterSettings.standalone(directives), Optional.empty());
    }

    List<Region> both() {
        return List.of(east, west);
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
                standby(region, "follow", RegionSecrets.User.FOLLOWER, RegionSecrets.User.LINK);
        if (region.equals(east)) {
            words.add("--active");
        }
        words.addAll(List.of(options));
        return clusterctl.startService(
                variables(List.of(), region.javaOptions()),
                words,
                "follow-" + region.name() + ".log");
    }

    /// @param store the arguments for `env` that name the store
    Tool archive(List<String> store, String... arguments) {
        List<String> words =
                words(east.cluster(), east.login(RegionSecrets.User.ARCHIVER), arguments);
        words.addFirst("archive");
        return clusterctl.startService(variables(store, ""), words, "archive.log");
    }

    Clusterctl.Running beginSwitchover(Region to) {
        List<String> words =
                standby(to, "switchover", RegionSecrets.User.ADMIN, RegionSecrets.User.ADMIN);
        words.add("--yes");
        return clusterctl.begin(variables(List.of(), to.javaOptions() + QUICK_START), words);
    }

    /// Runs a command to its end.
    Clusterctl.Result run(List<String> store, Cluster cluster, String... arguments) {
        try (var command =
                clusterctl.begin(
                        variables(store, QUICK_START),
                        words(cluster, cluster.toolOptions(), arguments))) {
            return command.await(COMMAND_TIME_MAX);
        }
    }

    private List<String> standby(
            Region region, String verb, RegionSecrets.User here, RegionSecrets.User there) {
        Region other = otherThan(region);
        List<String> words = words(region.cluster(), region.login(here), "standby", verb);
        words.addAll(List.of("--from", addresses(other.cluster())));
        other.login(there).forEach(word -> words.add(word.replaceFirst("^--(node-)?", "--from-")));
        return words;
    }

    private static List<String> words(Cluster cluster, List<String> login, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addAll(List.of("--seed", addresses(cluster)));
        words.addAll(login);
        return words;
    }

    private static String addresses(Cluster cluster) {
        return cluster.nodes().stream().map(Clusterctl::addressOf).collect(Collectors.joining(","));
    }

    /// Each command has a state of its own, as if it ran on another machine.
    private List<String> variables(List<String> store, String javaOptions) {
        List<String> all = new ArrayList<>(store);
        all.add(
                "DUNLIN_JAVA_OPTS="
                        + String.join(" ", east.cluster().settings().allJavaOptions())
                        + " "
                        + javaOptions);
        all.add("XDG_STATE_HOME=" + scratch("state-" + UUID.randomUUID()));
        return all;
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

    /// Waits until a standby is in sync.
    ///
    /// @param meanwhile is called before each look
    static void awaitSync(Region standby, Runnable meanwhile) {
        if (!Cluster.await(
                RECOVERY_TIME_MAX,
                Duration.ofMillis(250),
                () -> {
                    meanwhile.run();
                    return isInSync(standby);
                })) {
            throw new NotHealedException(
                    "%s does not get in sync; see follow-%s.log"
                            .formatted(standby.name(), standby.name()));
        }
    }

    @Override
    public void close() throws IOException {
        try {
            for (Region region : both()) {
                for (ChaosNode node : region.cluster().target().nodes()) {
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
