// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static java.util.Objects.requireNonNull;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.nemesis.Grudge;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Moves slots while clients write, lets a [Mishap] happen, heals the cluster, and judges what is left. One cluster serves many runs.
///
/// The source halts at the step (DEBUG HALT-SLOT-MIGRATIONS) and is let go at about the moment of the fault, so that the fault comes
/// before, in or just after that step.
///
/// Thread: one owner.
public final class MoveTrial implements AutoCloseable {
    private static final String STARTER = "starter";
    private static final int WRITES_AROUND = 3;

    /// Longer than a node waits for a silent partner (`repl-timeout`).
    private static final Duration SETTLING = Duration.ofSeconds(90);

    /// What all runs have in common.
    ///
    /// @param outage how long a pause or a partition lasts
    /// @param maxmemory whether source and target are full, and evict keys
    /// @param syncAlways whether `appendfsync` is `always`, and not `everysec`
    public record Plan(
            ServerUnderTest server,
            long nodeTimeoutMs,
            Duration outage,
            boolean maxmemory,
            boolean syncAlways) {}

    /// @param moved whether the target's shard has the slots in the end
    /// @param excused acknowledged writes that were lost with their primary before a replica had them
    public record Result(boolean moved, int acknowledged, int excused, List<String> violations) {}

    private final Plan plan;
    private final Cluster cluster;
    private final TrialData data = new TrialData();
    private final WritePace writes = new WritePace();
    private final Map<ChaosNode, Operator> operators = new HashMap<>();
    private @Nullable Tool starter;
    private @Nullable Ends settled;
    private String problem = "";
    private int starts;

    /// Forms a cluster in `environment`, which still belongs to the caller.
    public MoveTrial(Target environment, Plan plan) {
        this.plan = plan;
        // Programs that bind to no address use the first one.
        environment.clientAddress(STARTER);
        var directives =
                Map.of(
                        "enable-debug-command",
                        "yes",
                        "appendonly",
                        "yes",
                        "appendfsync",
                        plan.syncAlways ? "always" : "everysec",
                        "cluster-slot-migration-log-max-len",
                        "2",
                        "maxmemory-policy",
                        "volatile-lru",
                        "maxmemory",
                        Integer.toString(plan.maxmemory ? TrialData.MAXMEMORY_BYTES : 0));
        cluster =
                Cluster.form(
                        environment,
                        plan.server,
                        new ClusterSettings(3, 1, plan.nodeTimeoutMs, directives));
        cluster.nodes().forEach(node -> operators.put(node, new Operator(cluster, node)));
    }

    /// @throws HarnessException when the run proves nothing
    public Result run(Mishap mishap, SplittableRandom random) {
        Ends before =
                settle().orElseThrow(() -> new HarnessException("before the run: " + problem));
        load(before);
        var appends = new Appends();
        Set<String> replaced = new HashSet<>();
        try (var writers = new Workers()) {
            for (Operator node : before.all()) {
                writers.start(
                        node.node().name(),
                        stopped -> data.write(cluster, node.node(), appends, writes, stopped));
            }
            require(awaitWrites(appends), "no writes before the move");
            begin(before, mishap);
            ChaosNode victim = victim(before, mishap.victim(), replaced);
            disturb(before.owner().primary().node(), victim, mishap.harm(), random);
            if (victim != null && mishap.harm() == Mishap.Harm.KILL && !plan.syncAlways) {
                appends.killedUnsynced(victim.name());
            }
            if (starter != null) {
                starter.await(SETTLING);
            }
            if (settle().isEmpty()) {
                return failed(problem);
            }
            if (!awaitWrites(appends)) {
                return failed("no writes after healing");
            }
            writes.hasten();
            writers.stopAll();
        } finally {
            close();
        }
        return settle().map(after -> judge(before, after, appends, replaced))
                .orElseGet(() -> failed(problem));
    }

    private static Result failed(String violation) {
        return new Result(false, 0, 0, List.of(violation));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new HarnessException(otherwise);
        }
    }

    private boolean awaitWrites(Appends appends) {
        writes.hasten();
        long wanted = appends.replicated() + WRITES_AROUND;
        return Cluster.await(SETTLING, () -> appends.replicated() >= wanted);
    }

    private void load(Ends ends) {
        for (Ends.Shard shard : List.of(ends.owner(), ends.other())) {
            boolean owns = shard.equals(ends.owner());
            shard.primary().order("FLUSHALL");
            if (owns) {
                data.load(shard.primary());
            }
            if (plan.maxmemory) {
                data.loadBallast(shard.primary(), shard.tag(), owns);
            }
            require(shard.primary().number("WAIT", "1", "50000") == 1, "a replica does not follow");
        }
    }

    /// Starts the move, and waits until it has reached the step.
    private void begin(Ends ends, Mishap mishap) {
        Operator source = ends.owner().primary();
        Operator target = ends.other().primary();
        String earlier = source.latestMove("name");
        source.order("DEBUG", "HALT-SLOT-MIGRATIONS", mishap.step().word);
        if (mishap.victim() == Mishap.Victim.STARTER) {
            // In a new folder, because the journal of one that was killed would stop the next.
            starter =
                    new Tool(
                            source.node(),
                            source.node().dataDir().resolveSibling("node.log"),
                            "env",
                            "XDG_STATE_HOME="
                                    + source.node()
                                            .dataDir()
                                            .resolveSibling("clusterctl-" + ++starts),
                            plan.server.executable().resolveSibling("clusterctl").toString(),
                            "reshard",
                            "--seed",
                            source.address(),
                            "--to",
                            target.id(),
                            "--slots",
                            "0-" + (TrialData.SLOTS - 1),
                            "--yes");
        } else {
            source.migrateSlots(TrialData.SLOTS, target);
        }
        var looks = new Pace(starter == null ? 100 : 10);
        require(
                Cluster.await(
                        SETTLING,
                        () -> {
                            looks.await();
                            return !source.latestMove("name").equals(earlier);
                        }),
                "the move does not begin");
        writes.hasten();
        require(
                Cluster.await(
                        SETTLING, () -> hasReached(source.latestMove("state"), mishap.step())),
                "the move does not reach its step");
    }

    /// A move that halts while clients wait gives up soon, and a busy machine may look too late.
    private static boolean hasReached(String state, Mishap.Step step) {
        return state.equals(step.word) || Operator.hasEnded(state);
    }

    /// {@return the node to harm, or null for the starter}
    private @Nullable ChaosNode victim(Ends ends, Mishap.Victim victim, Set<String> replaced) {
        return switch (victim) {
            case SOURCE -> ends.owner().primary().node();
            case TARGET -> ends.other().primary().node();
            case SOURCE_HEIR -> promote(ends.owner(), replaced);
            case TARGET_HEIR -> promote(ends.other(), replaced);
            case STARTER -> null;
        };
    }

    private static ChaosNode promote(Ends.Shard shard, Set<String> replaced) {
        replaced.add(shard.primary().node().name());
        shard.replica().order("CLUSTER", "FAILOVER");
        require(
                Cluster.await(Operator.PATIENCE, () -> shard.replica().isPrimary()),
                "the replica does not take over");
        return shard.replica().node();
    }

    private void disturb(
            ChaosNode source,
            @Nullable ChaosNode victim,
            Mishap.Harm harm,
            SplittableRandom random) {
        // Setting packet filters takes longer than sending a signal.
        Duration lead =
                Duration.ofNanos(
                        random.nextLong(harm == Mishap.Harm.PARTITION ? 60_000_000 : 5_000_000));
        try (var helper = new Workers();
                NodeProbe probe = cluster.probe(source)) {
            probe.invoke("PING");
            writes.hasten();
            helper.start(
                    "go on",
                    _ -> {
                        pass(lead);
                        probe.invoke("DEBUG", "HALT-SLOT-MIGRATIONS", "off");
                    });
            pass(Duration.ofNanos(random.nextLong(8_000_000)));
            switch (harm) {
                case KILL -> kill(victim, random.nextBoolean());
                case PAUSE -> pause(victim);
                case PARTITION -> cutOff(victim == null ? STARTER : victim.name());
            }
            writes.hasten();
            helper.stopAll();
        }
        // Connections to a node that was killed are broken.
        operators.values().forEach(Operator::close);
        requireNonNull(operators.get(source)).order("DEBUG", "HALT-SLOT-MIGRATIONS", "off");
    }

    /// @param staysAway whether it stays away until its replica can have taken over
    private void kill(@Nullable ChaosNode victim, boolean staysAway) {
        if (victim == null) {
            requireNonNull(starter).close();
            return;
        }
        victim.kill();
        pass(Duration.ofMillis(staysAway ? plan.nodeTimeoutMs : 0));
        victim.start();
        cluster.awaitServing(victim);
    }

    private void pause(@Nullable ChaosNode victim) {
        if (victim == null) {
            requireNonNull(starter).signal("STOP");
            pass(plan.outage);
            requireNonNull(starter).signal("CONT");
        } else {
            victim.pause();
            pass(plan.outage);
            victim.resume();
        }
    }

    private void cutOff(String party) {
        cluster.target()
                .cut(
                        Grudge.isolate(
                                List.of(party),
                                cluster.nodes().stream().map(ChaosNode::name).toList()));
        pass(plan.outage);
        cluster.target().cut(Set.of());
    }

    private static void pass(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted during a fault", e);
        }
    }

    /// {@return the roles once the cluster has come to rest by itself; if it does not, `problem` says why}
    private Optional<Ends> settle() {
        var pace = new Pace(2);
        Cluster.await(
                SETTLING,
                () -> {
                    look();
                    if (!problem.isEmpty()) {
                        pace.await();
                    }
                    return problem.isEmpty();
                });
        return Optional.ofNullable(settled).filter(_ -> problem.isEmpty());
    }

    private void look() {
        problem =
                cluster.nodes().stream()
                        .filter(node -> !node.isRunning())
                        .map(node -> node.name() + " has ended")
                        .findFirst()
                        .or(() -> cluster.awaitConverged(Duration.ZERO))
                        .orElse("");
        if (problem.isEmpty()) {
            settled = Ends.find(cluster, operators, data).orElse(null);
            problem =
                    settled == null
                            ? "not exactly one node serves the slots"
                            : settled.leftover().orElse("");
        }
    }

    private Result judge(Ends before, Ends after, Appends appends, Set<String> replaced) {
        replaced.add(after.owner().replica().node().name());
        replaced.add(after.other().replica().node().name());
        List<String> elements = data.elements(after.owner().primary());
        Appends.Judgement judgement = appends.judge(elements, replaced);
        List<String> violations = new ArrayList<>(judgement.violations());
        if (!data.isWhole(after.owner().primary(), elements)) {
            violations.add("data from before the move is missing");
        }
        try (Operator replica = after.owner().replica()) {
            replica.order("READONLY");
            if (!Cluster.await(Operator.PATIENCE, () -> data.elements(replica).equals(elements))) {
                violations.add("the owner's replica has other lists");
            }
        }
        return new Result(
                !after.owner().tag().equals(before.owner().tag()),
                judgement.acknowledged(),
                judgement.excused(),
                violations);
    }

    /// Ends the starter and the connections of a run.
    @Override
    public void close() {
        if (starter != null) {
            starter.close();
            starter = null;
        }
        operators.values().forEach(Operator::close);
    }
}
