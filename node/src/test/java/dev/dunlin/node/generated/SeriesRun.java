// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.type.TypeSample;
import dev.dunlin.store.keyspace.Defragmenter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the steps of one series, and then all checks. If none fails, the nodes are empty again.
final class SeriesRun implements AutoCloseable {
    /// The fields of INFO that the tally adds up.
    static final List<String> COUNTERS = List.of("expired_keys", "expired_subkeys", "evicted_keys");

    private final Deployment nodes;
    private final Tally tally;
    private final Workload workload;
    private final Bystanders bystanders = new Bystanders();
    private final Map<String, String> originalSettings = new HashMap<>();
    private final Map<Server, Defragmenter> defragmenters = new HashMap<>();
    private @Nullable SlicedSnapshot snapshot;
    private @Nullable OpenMigration migration;
    private boolean limited;
    private @Nullable String policyBeforeEviction;

    SeriesRun(Deployment nodes, Tally tally) {
        this.nodes = nodes;
        this.tally = tally;
        workload = new Workload(nodes, tally);
        nodes.servers().forEach(server -> server.setClock(Series.START_MS));
        for (Shard shard : nodes.shards()) {
            shard.primary.admin.require("SCRIPT LOAD {}", Scripts.ONE);
            shard.primary.admin.require("FUNCTION LOAD REPLACE {}", Scripts.LIBRARY);
        }
        countInfo(-1);
    }

    void run(Step step) {
        if (!(step instanceof Step.Send)) {
            workload.flush();
        }
        switch (step) {
            case Step.Send send -> send(send);
            case Step.Sample(String key, int index, int elements, int padBytes) -> {
                send(Step.Send.of(List.of("DEL", key)));
                send(
                        new Step.Send(
                                Step.Via.PLAIN,
                                TypeSample.ALL.get(index).build(key, elements, padBytes),
                                1));
            }
            case Step.Bystander(int index) -> {
                pause();
                bystanders.add(primary(), TypeSample.ALL.get(index));
            }
            case Step.Session session -> workload.session(session);
            case Step.Configure(String directive, String value) -> {
                pause();
                originalSettings.computeIfAbsent(directive, primary()::setting);
                configure(directive, value);
            }
            case Step.PassTime(int ms, boolean expires) -> passTime(ms, expires);
            case Step.Evict(String policy, int percent) -> evict(policy, percent);
            case Step.Defragment(int visits) -> defragment(visits);
            case Step.Snapshot(int slices) -> snapshot(slices);
            case Step.Migrate how -> migrate(how);
            case Step.Background work -> start(work);
            case Step.Compare copy -> compare(copy);
            case Step.Check(Consumer<Shard> check) -> {
                pause();
                check.accept(nodes.owner());
            }
            case Step.Plant(Consumer<Shard> bug) -> bug.accept(nodes.owner());
        }
    }

    /// Compares all copies, deletes the data, and looks for leaks.
    void finish() {
        finishMigration();
        List.of(Step.Compare.values()).forEach(this::run);
        defragmenters.forEach((server, defragmenter) ->
                tally.add(
                        "blocks_moved",
                        server.onLoop(_ -> {
                            defragmenter.end();
                            return defragmenter.hits();
                        })));
        originalSettings.forEach(this::configure);
        nodes.spare.admin.require("FLUSHALL");
        for (Shard shard : nodes.shards()) {
            shard.primary.admin.require("FLUSHALL");
            shard.primary.admin.require("BGREWRITEAOF");
        }
        nodes.shards().forEach(Shard::awaitIdle);
        nodes.servers().forEach(Server::requireAllFreed);
        nodes.servers().forEach(Server::requireNoInternalError);
        countInfo(1);
        tally.add("series", 1);
    }

    private Server primary() {
        return nodes.owner().primary;
    }

    private void countInfo(int sign) {
        for (Shard shard : nodes.shards()) {
            COUNTERS.forEach(
                    field -> tally.add(field, sign * shard.primary.number("stats", field)));
        }
    }

    private void send(Step.Send step) {
        if (step.commands().stream()
                .anyMatch(
                        words -> DataCommand.of(words).filter(DataCommand::flushes).isPresent())) {
            // A flush would cancel a migration or a full sync.
            finishMigration();
            nodes.owner().awaitReplica();
            bystanders.allowRemoval();
        }
        limit();
        workload.send(step);
    }

    private void limit() {
        if (!limited) {
            limited = true;
            nodes.owner().limit();
            if (migration != null && migration.splitsSlot()) {
                nodes.other().limit();
            }
        }
    }

    /// Keeps the data as it is until the next command: no client is served, and nothing is evicted.
    private void pause() {
        workload.flush();
        workload.endWaits();
        if (limited) {
            limited = false;
            nodes.shards().forEach(Shard::liftLimits);
            nodes.shards().forEach(Shard::deleteHugeValues);
        }
        if (policyBeforeEviction != null) {
            configure("maxmemory-policy", policyBeforeEviction);
            policyBeforeEviction = null;
        }
    }

    /// Replicas and the spare node keep their defaults, so they hold the same values in other encodings.
    private void configure(String directive, String value) {
        nodes.shards()
                .forEach(
                        shard -> shard.primary.admin.require("CONFIG SET {} {}", directive, value));
    }

    private void passTime(int ms, boolean expires) {
        nodes.servers().forEach(server -> server.setClock(server.clockMs.get() + ms));
        if (expires) {
            long nowMs = primary().clockMs.get();
            primary().admin.require("DEBUG SET-ACTIVE-EXPIRE 1");
            primary()
                    .onLoop(ctx ->
                            ctx.runner().removals().expire(nowMs, TimeUnit.SECONDS.toNanos(1)));
            primary().admin.require("DEBUG SET-ACTIVE-EXPIRE 0");
        }
    }

    private void evict(String policy, int percent) {
        pause();
        limit();
        if (policy.startsWith("allkeys")) {
            bystanders.allowRemoval();
        }
        policyBeforeEviction = primary().setting("maxmemory-policy");
        long excessBytes = primary().dataBytes() * percent / 100;
        long countedBytes =
                primary().number("memory", "used_memory")
                        - primary().number("memory", "mem_not_counted_for_evict");
        primary()
                .admin
                .require(
                        "CONFIG SET maxmemory-policy "
                                + policy
                                + " maxmemory "
                                + Math.max(1, countedBytes - excessBytes));
    }

    private void defragment(int visits) {
        Server server = primary();
        server.onLoop(ctx -> {
            Defragmenter defragmenter =
                    defragmenters.computeIfAbsent(server, _ -> new Defragmenter(ctx.keyspace()));
            if (!defragmenter.isRunning()) {
                defragmenter.begin();
            }
            return defragmenter.step(visits);
        });
    }

    private void snapshot(int slices) {
        if (snapshot == null && migration == null) {
            pause();
            nodes.owner().awaitIdle();
            snapshot = new SlicedSnapshot(primary());
        } else if (snapshot != null && snapshot.advance(slices)) {
            finishSnapshot();
        }
    }

    private void finishSnapshot() {
        if (snapshot != null) {
            snapshot.finish(nodes.spare);
            snapshot = null;
            tally.add("snapshots", 1);
        }
    }

    private void migrate(Step.Migrate how) {
        if (migration != null) {
            finishMigration();
        } else if (nodes.clustered()) {
            pause();
            migration = new OpenMigration(nodes, how);
        }
    }

    private void finishMigration() {
        pause();
        if (migration != null) {
            migration.finish();
            tally.add(migration.splitsSlot() ? "migrations_by_key" : "migrations_atomic", 1);
            migration = null;
        }
    }

    private void start(Step.Background work) {
        finishSnapshot();
        nodes.owner().awaitIdle();
        if (work != Step.Background.FULL_SYNC) {
            send(Step.Send.of(List.of(work.name())));
        } else if (!nodes.clustered()) {
            nodes.owner().beginFullSync();
        }
    }

    private void compare(Step.Compare copy) {
        finishMigration();
        if (copy == Step.Compare.AOF_REPLAY || copy == Step.Compare.RELOAD) {
            finishSnapshot();
        }
        if (copy == Step.Compare.REPLICA) {
            bystanders.check(primary());
        }
        nodes.shards().forEach(shard -> Copies.compare(copy, shard, nodes.spare));
    }

    @Override
    public void close() {
        workload.close();
    }
}
