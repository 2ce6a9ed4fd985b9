// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import static dev.dunlin.benchmarks.scale.scenario.Scenario.Rule.DURATION;
import static dev.dunlin.benchmarks.scale.scenario.Scenario.Rule.DURATION_AND_WAIT;
import static dev.dunlin.benchmarks.scale.scenario.Scenario.Rule.NONE;

import dev.dunlin.benchmarks.scale.crowd.DrawRules;
import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.LargeKey;
import dev.dunlin.benchmarks.scale.data.MixedKeys;
import dev.dunlin.benchmarks.scale.data.Shape;
import dev.dunlin.benchmarks.scale.data.Strings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The table of all scenarios.
public final class Scenarios {
    /// The group that runs in both durability modes by default.
    public static final String FULL = "full";

    /// The group that runs only if it is named, and at one size.
    public static final String SOAK = "soak";

    /// The group of seeded crowds. It too runs only if it is named, and at one size.
    public static final String PRESSURE = "pressure";

    private static final Scenario SYNC =
            new Scenario(
                    "sync",
                    DURATION_AND_WAIT,
                    SyncWork::sync,
                    "a new replica syncs and catches up");
    private static final Scenario SAVE =
            new Scenario(
                    "save",
                    DURATION_AND_WAIT,
                    FileWork::save,
                    "BGSAVE; another node then loads the file");
    private static final Scenario START =
            new Scenario(
                    "start",
                    DURATION,
                    FileWork::start,
                    "a primary without a replica starts from its AOF");

    private Scenarios() {}

    public static List<Group> all(int soakMinutes) {
        return List.of(
                full(),
                data("keys", "20 million small keys of five types", new MixedKeys(), 20_000_000),
                data("list", "a list of 10 million elements", LargeKey.LIST, 10_000_000),
                data("hash", "a hash of 10 million fields", LargeKey.HASH, 10_000_000),
                data("zset", "a sorted set of 10 million members", LargeKey.SORTED_SET, 10_000_000),
                data("stream", "a stream of 10 million entries", LargeKey.STREAM, 10_000_000),
                data(
                        "pending",
                        "a group with 5 million pending entries",
                        LargeKey.PENDING,
                        5_000_000),
                new Group(
                        "cache",
                        "a full cache with allkeys-lru",
                        Testbed::small,
                        List.of(
                                new Scenario(
                                        "shift",
                                        NONE,
                                        CacheWork::shiftSizes,
                                        "values of 10 KB replace those of 200 bytes"))),
                new Group(
                        "ttl",
                        "5 million keys with a TTL",
                        Testbed::small,
                        List.of(
                                new Scenario(
                                        "expiry",
                                        DURATION,
                                        CacheWork::expire,
                                        "all expire in the same millisecond"))),
                clients(),
                nodes(),
                new Group(
                        SOAK,
                        "runs only if named, for --minutes",
                        Testbed::small,
                        List.of(
                                new Scenario(
                                        "churn",
                                        NONE,
                                        true,
                                        new Soak(soakMinutes),
                                        "connections, scripts and keys change; a save every minute"))));
    }

    /// {@return the group of one seed, whose scenario has the seed as its name} Each seed has its own data.
    public static Group pressure(int seed) {
        long limitBytes = DrawRules.limitBytes(seed);
        return new Group(
                PRESSURE,
                "runs only if named, for each of --seeds; shown with half of the limit as maxmemory",
                new Group.Memory(
                        limitBytes, DrawRules.evicts(seed) ? "volatile-lru" : "noeviction"),
                DrawRules.isLossless(seed),
                PressureWork.setUp(seed),
                List.of(
                        new Scenario(
                                Integer.toString(seed),
                                Scenario.Rule.PRESSURE,
                                (bed, measurement) ->
                                        new PressureWork(bed, measurement, seed).run(),
                                DrawRules.draw(seed, limitBytes / 2).describe())));
    }

    /// {@return whether a group runs only if it is named, and only at the largest size}
    public static boolean isOptional(Group group) {
        return group.name().equals(SOAK) || group.name().equals(PRESSURE);
    }

    /// {@return the groups with only the scenarios that are named} A name is `GROUP`, `WORK` or `GROUP.WORK`. No name stands for all but the optional groups.
    ///
    /// @throws IllegalArgumentException if a name matches nothing
    public static List<Group> choose(List<Group> all, List<String> names) {
        List<String> unknown = new ArrayList<>(names);
        List<Group> chosen = new ArrayList<>();
        for (Group group : all) {
            List<Scenario> scenarios = new ArrayList<>();
            for (Scenario scenario : group.scenarios()) {
                List<String> own = List.of(group.name(), scenario.name(), group.nameOf(scenario));
                unknown.removeAll(own);
                if (names.isEmpty() ? !isOptional(group) : !Collections.disjoint(names, own)) {
                    scenarios.add(scenario);
                }
            }
            if (!scenarios.isEmpty()) {
                chosen.add(
                        new Group(
                                group.name(),
                                group.description(),
                                group.memory(),
                                group.lossless(),
                                group.setUp(),
                                scenarios));
            }
        }
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "no scenario is named '" + unknown.getFirst() + "'; --list shows the names");
        }
        return chosen;
    }

    private static Group data(String name, String description, Shape shape, int items) {
        int lastSlot = shape instanceof LargeKey ? Keys.FIRST_SLOT : Keys.LAST_SLOT;
        return new Group(
                name,
                description,
                Testbed.filledWith(shape, items),
                List.of(SYNC, SAVE, START, migration(lastSlot)));
    }

    private static Scenario migration(int lastSlot) {
        return new Scenario(
                "migration",
                DURATION_AND_WAIT,
                (bed, measurement) -> ClusterWork.migrate(bed, measurement, lastSlot),
                "the data set's slots migrate to another shard");
    }

    private static Group full() {
        return new Group(
                FULL,
                "strings of 1 KB, up to 90% of maxmemory",
                Testbed.filledWith(new Strings("full", 1000), Integer.MAX_VALUE),
                List.of(
                        SYNC,
                        SAVE,
                        new Scenario(
                                "rewrite", DURATION_AND_WAIT, FileWork::rewrite, "BGREWRITEAOF"),
                        START,
                        new Scenario(
                                "two-syncs",
                                DURATION_AND_WAIT,
                                SyncWork::twoSyncsAndBackup,
                                "two full syncs and a backup at once"),
                        new Scenario(
                                "restart",
                                DURATION,
                                ClusterWork::restart,
                                "clusterctl restart of a primary and its replica"),
                        new Scenario(
                                "slow-link",
                                DURATION_AND_WAIT,
                                SyncWork::slowLink,
                                "a full sync at 12 MB/s"),
                        new Scenario(
                                "restore",
                                DURATION,
                                FileWork::restore,
                                "clusterctl restore into a second cluster"),
                        new Scenario(
                                "standby",
                                DURATION_AND_WAIT,
                                true,
                                SyncWork::standby,
                                "a standby's first copy"),
                        new Scenario(
                                "add-node",
                                DURATION_AND_WAIT,
                                ClusterWork::addNode,
                                "clusterctl add-node --rebalance"),
                        migration(Keys.LAST_SLOT)));
    }

    private static Group clients() {
        return new Group(
                "clients",
                "9,500 clients of one node",
                Testbed::small,
                List.of(
                        new Scenario(
                                "active",
                                DURATION,
                                ClientWork::active,
                                "each stores 20 KB; then all read and write in bursts"),
                        new Scenario(
                                "blocked",
                                DURATION,
                                ClientWork::blocked,
                                "all wait in BRPOP, and get one job each"),
                        new Scenario(
                                "subscribed",
                                DURATION,
                                ClientWork::subscribed,
                                "all get five messages of 30 KB"),
                        new Scenario(
                                "per-request",
                                DURATION,
                                ClientWork::connectionPerRequest,
                                "a new connection for each request"),
                        new Scenario(
                                "exporter",
                                NONE,
                                ClientWork::exporter,
                                "an exporter polls INFO while all are connected"),
                        new Scenario(
                                "tls",
                                DURATION,
                                ClientWork::tls,
                                "all connect with TLS, 200 a second, and then read"),
                        new Scenario(
                                "tls-reconnect",
                                NONE,
                                ClientWork::tlsReconnect,
                                "all reconnect at once, with TLS and an RSA certificate"),
                        new Scenario(
                                "reconnect",
                                NONE,
                                ClientWork::reconnect,
                                "the primary is killed, and all reconnect")));
    }

    private static Group nodes() {
        return new Group(
                "nodes",
                "60 nodes: 30 shards with a replica each",
                Testbed::manyNodes,
                List.of(
                        new Scenario(
                                "status",
                                NONE,
                                ClusterWork.clusterctl("status"),
                                "clusterctl status"),
                        new Scenario(
                                "check", NONE, ClusterWork.clusterctl("check"), "clusterctl check"),
                        new Scenario(
                                "rebalance",
                                DURATION_AND_WAIT,
                                ClusterWork::rebalance,
                                "clusterctl rebalance gives one shard a quarter more"),
                        new Scenario(
                                "failover",
                                NONE,
                                ClusterWork::failover,
                                "a primary is killed; until all nodes agree")));
    }
}
