// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.nemesis.Clusterctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plays one untidy drill in a cluster: the writes and backups, the disaster, the operator's work, and the return of the nodes.
///
/// Thread: one owner.
public final class UntidyDrill {
    /// @param commands the advised ones that were run
    /// @param broken the promises about data that do not hold
    public record Result(boolean served, List<String> commands, List<String> broken) {}

    private final Cluster cluster;
    private final UntidyPlan plan;
    private final Clusterctl clusterctl;
    private final Batches batches;
    private final Harms harms;

    public UntidyDrill(Cluster cluster, UntidyPlan plan, Clusterctl clusterctl) {
        this.cluster = cluster;
        this.plan = plan;
        this.clusterctl = clusterctl;
        batches = new Batches(cluster);
        harms = new Harms(cluster, plan);
    }

    public Result play() throws IOException {
        prepare();
        harms.strike();
        harms.letReturn(UntidyPlan.Return.BEFORE);
        Cluster.pass(nodeTimeouts(2));
        var operator = new UntidyOperator(clusterctl, harms, plan.interruptMs());
        boolean served = operator.attend(() -> served().isPresent());
        harms.letReturn(UntidyPlan.Return.DURING);
        harms.letReturn(UntidyPlan.Return.AFTER);
        // A node that cannot decide stays as it is, and the checker finds its keys missing.
        Cluster.await(
                nodeTimeouts(20),
                nodeTimeouts(0.25),
                () -> harms.present().stream().allMatch(this::isDecided));
        if (!served || !operator.attend(() -> served().isPresent())) {
            return new Result(false, operator.commands, List.copyOf(operator.broken));
        }
        List<Integer> afterRecovery = awaitServed();
        JsonNode events = operator.events();
        List<String> reporting = operator.nodesWithLosses();
        boolean kept =
                afterRecovery.stream().allMatch(count -> count >= plan.backupBatches())
                        || outlastsTwoRuns(newestBackup());
        BitSet restored = operator.restoreLosses();
        operator.settleCopies(() -> batches.read(harms.present()), plan.migrates());
        operator.replaceNodes();
        JsonNode inventory = operator.inventory();
        List<Integer> afterMerges = awaitServed();
        List<String> broken = new ArrayList<>(operator.broken);
        for (int shard = 0; shard < plan.shards(); shard++) {
            int slot = batches.slotOf(shard);
            Set<String> named =
                    inventory
                            .valueStream()
                            .filter(copy ->
                                    UntidyOperator.add(copy.path("slots").asText(), new BitSet())
                                            .get(slot))
                            .map(copy ->
                                    copy.path("kind").asText() + " " + copy.path("place").asText())
                            .collect(Collectors.toSet());
            var outcome =
                    new UntidyRules.Outcome(
                            shard,
                            operator.recovered.get(slot),
                            afterRecovery.get(shard),
                            afterMerges.get(shard),
                            named);
            broken.addAll(UntidyRules.judge(plan, harms.addresses(), outcome));
            broken.addAll(
                    UntidyRules.judgeLoss(
                            outcome, operator.warned.get(slot), possibleLosses(events, shard)));
            broken.addAll(
                    UntidyRules.judgeBackedUp(
                            outcome,
                            plan.backupBatches(),
                            reporting.stream().anyMatch(node -> isInShard(node, outcome.shard())),
                            kept,
                            restored.get(slot) ? outcome.merged() : -1));
        }
        if (plan.backupBatches() > 0
                && afterMerges.stream().anyMatch(count -> count > 0)
                && !outlastsAFlush()) {
            broken.add("retention has deleted the last backup from before a flush");
        }
        return new Result(true, operator.commands, broken);
    }

    private boolean outlastsAFlush() throws IOException {
        runBackupJob();
        batches.flush(harms.present());
        return outlastsTwoRuns(newestBackup());
    }

    private boolean outlastsTwoRuns(Path backup) {
        runBackupJob();
        runBackupJob();
        return Files.exists(backup.resolve("SHA256SUMS"));
    }

    /// A node that was declared lost still answers, but is no seed.
    private void runBackupJob() {
        List<ChaosNode> seeds = harms.present().stream().filter(this::serves).toList();
        require(
                clusterctl.runAt(
                        seeds,
                        List.of("backup", clusterctl.file("backups").toString(), "--keep", "1")));
    }

    private boolean serves(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.field("cluster_state", "CLUSTER", "INFO").filter("ok"::equals).isPresent();
        }
    }

    private Path newestBackup() throws IOException {
        try (Stream<Path> backups = Files.list(clusterctl.file("backups"))) {
            return backups.filter(Files::isDirectory).max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    private boolean isInShard(String address, int shard) {
        return harms.addresses().contains(address)
                && harms.addresses().indexOf(address) % plan.shards() == shard;
    }

    /// {@return for each event about the leader of a shard, whether it admits a loss}
    private List<Boolean> possibleLosses(JsonNode events, int shard) {
        Predicate<JsonNode> inShard = name -> isInShard(name.asText(), shard);
        return events.valueStream()
                .map(event -> event.path("status"))
                .filter(event ->
                        inShard.test(event.path("object"))
                                || inShard.test(event.at("/details/replaced")))
                .map(event -> event.at("/details/possibleLoss"))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asBoolean)
                .toList();
    }

    private void prepare() throws IOException {
        IntStream.range(0, plan.nodes().size())
                .filter(node -> plan.nodes().get(node).harm() == UntidyPlan.Harm.LOADING)
                .map(node -> node % plan.shards())
                .distinct()
                .forEach(batches::lengthenLog);
        batches.write(1);
        backUpIf(plan.backupBatches() > 0);
        try (Tool archiver =
                plan.archive()
                        ? clusterctl.startAt(
                                cluster.nodes(),
                                List.of("archive", clusterctl.file("archive").toString()),
                                "archive.log")
                        : null) {
            awaitArchive(archiver);
            batches.write(2);
            harms.keepOldFiles();
            batches.write(3);
            backUpIf(plan.backupBatches() == 3);
            batches.write(4);
            awaitArchive(archiver);
        }
        if (plan.migrates()) {
            // These slots have none of the drill's keys.
            int first = batches.slotOf(0) < 2500 ? 3000 : 0;
            List<String> addresses = harms.addresses();
            require(
                    clusterctl.run(
                            List.of(
                                    "reshard",
                                    "--from",
                                    addresses.get(0),
                                    "--to",
                                    addresses.get(1),
                                    "--slots",
                                    first + "-" + (first + 2000),
                                    "--slots-per-second",
                                    "20",
                                    "--detach",
                                    "--yes")));
        }
    }

    private void backUpIf(boolean wanted) {
        if (wanted) {
            require(
                    clusterctl.runAt(
                            cluster.nodes(),
                            List.of("backup", clusterctl.file("backups").toString())));
        }
    }

    private static void require(Clusterctl.Result result) {
        if (!result.isDone()) {
            throw new HarnessException(
                    "a routine command of clusterctl has failed: " + result.summary());
        }
    }

    /// Returns when every node has heard that the archive has all writes so far.
    private void awaitArchive(@Nullable Tool archiver) {
        long beganNs = System.nanoTime();
        for (ChaosNode node : archiver == null ? List.<ChaosNode>of() : cluster.nodes()) {
            try (NodeProbe probe = cluster.probe(node)) {
                Batches.require(
                        "the archive does not catch up; see archive.log",
                        () -> {
                            long passedMs =
                                    Duration.ofNanos(System.nanoTime() - beganNs).toMillis();
                            return probe.ask("INFO", "cluster")
                                            .filter(info -> info.contains("kind=archive"))
                                            .isPresent()
                                    && probe.field("archive_lag_ms", "INFO", "cluster")
                                            .filter(lag -> Long.parseLong(lag) < passedMs)
                                            .isPresent();
                        });
            }
        }
    }

    /// {@return whether a node leads, has caught up, or knows that it was declared lost}
    private boolean isDecided(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.field("cluster_declared_lost", "CLUSTER", "INFO").isPresent()
                    || probe.field("cluster_known_nodes", "CLUSTER", "INFO")
                            .filter("1"::equals)
                            .isPresent()
                    || (probe.field("data_from_files", "INFO", "cluster")
                                    .filter("0"::equals)
                                    .isPresent()
                            && serves(node)
                            && probe.field("master_link_status", "INFO", "replication")
                                    .filter("down"::equals)
                                    .isEmpty());
        }
    }

    /// {@return the whole batches of each shard; empty unless all are served}
    private Optional<List<Integer>> served() {
        List<Integer> counts =
                IntStream.range(0, plan.shards())
                        .flatMap(shard -> batches.served(shard, harms.present()).stream())
                        .boxed()
                        .toList();
        return Optional.of(counts).filter(_ -> counts.size() == plan.shards());
    }

    private List<Integer> awaitServed() {
        List<Integer> counts = new ArrayList<>();
        Batches.require(
                "the cluster has stopped serving", () -> served().map(counts::addAll).isPresent());
        return counts;
    }

    private Duration nodeTimeouts(double count) {
        return Duration.ofMillis((long) (count * cluster.settings().nodeTimeoutMs()));
    }
}
