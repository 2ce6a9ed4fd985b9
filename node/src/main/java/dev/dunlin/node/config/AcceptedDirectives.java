// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.hugeMemory;
import static dev.dunlin.node.config.SettingTypes.integer;
import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.text;
import static dev.dunlin.node.config.SettingTypes.words;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.util.List;
import java.util.stream.Stream;

/// Directives of Redis and Valkey that a node checks, keeps, shows and writes back, but that change nothing in it. Each topic is the reason for those
/// below it.
///
/// They are accepted so that a redis.conf and the tools that set them work unchanged; [IgnoredDirectives] names those that are set. One that
/// would leave a door open takes only its default ([SpecialTypes#only]). A directive that a node begins to obey moves to
/// [Directives].
final class AcceptedDirectives {
    private static final int MAX = Integer.MAX_VALUE;
    private static final long LONG_MAX = Long.MAX_VALUE;

    /// Made once: a directive is known by its identity, so copies of [Settings] must have the same ones.
    private static final List<Topic> REASONS = declare();

    private AcceptedDirectives() {}

    /// {@return the directives that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        return REASONS;
    }

    // spotless:off
    private static List<Topic> declare() {
        var forks = new Topic("a node forks no child, and its tables grow by one bucket at a time");
        forks.mutable("activerehashing", yesNo(), true);
        forks.mutable("jemalloc-bg-thread", yesNo(), true);
        forks.fixed("disable-thp", yesNo(), true);
        forks.fixed("forkless-infrastructure-enabled", yesNo(), false);
        forks.mutable("forkless-policy", text(), "");
        forks.fixed("aof_rewrite_cpulist", text(), "", forks.title(), "aof-rewrite-cpulist");
        forks.fixed("bgsave_cpulist", text(), "", forks.title(), "bgsave-cpulist");

        var pinning = new Topic("threads are not pinned to cores one by one; pin the process with `taskset`");
        pinning.fixed("bio_cpulist", text(), "", pinning.title(), "bio-cpulist");
        pinning.fixed("server_cpulist", text(), "", pinning.title(), "server-cpulist");

        var ticks = new Topic("periodic work runs ten times a second, and goes on between commands while there is more of it");
        ticks.mutable("hz", SpecialTypes.hertz(), 10);
        ticks.mutable("dynamic-hz", yesNo(), true);
        ticks.mutable("loading-process-events-interval-bytes", integer(1024, MAX), 512 << 10);

        var cores = new Topic("a node is one thread; a machine with many cores runs many nodes (`--nodes`)");
        cores.fixed("io-threads", integer(1, 128), 1);
        cores.fixed("io-threads-do-reads", yesNo(), false);
        cores.mutable("lookahead", integer(1, MAX), 16);
        cores.mutable("prefetch-batch-max-size", integer(0, 128), 16);
        cores.mutable("max-new-connections-per-cycle", integer(0, 1000), 10);
        cores.mutable("max-new-tls-connections-per-cycle", integer(0, 1000), 1);
        cores.mutable("vset-force-single-threaded-execution", yesNo(), false);

        var freeing = new Topic("memory is always freed in slices beside other work, which is what the lazy variants ask for");
        freeing.mutable("lazyfree-lazy-user-del", yesNo(), false);
        freeing.mutable("lazyfree-lazy-user-flush", yesNo(), false);
        freeing.mutable("replica-lazy-flush", yesNo(), false, freeing.title(), "slave-lazy-flush");

        var slices = new Topic("defragmentation works in slices of time, however large a value is");
        slices.mutable("active-defrag-max-scan-fields", longInteger(1, LONG_MAX), 1000L);
        slices.mutable("active-defrag-cycle-us", integer(0, 100_000), 500);

        var order = new Topic("each node has a seed of its own for the order of SCAN");
        order.fixed("hash-seed", text(), "");

        var versions = new Topic("a node always says that it is a Redis");
        versions.mutable("extended-redis-compatibility", yesNo(), false);

        var checks = new Topic("payloads and files are always checked in full");
        checks.mutable("sanitize-dump-payload", oneOf("no", "yes", "clients"), "no");

        var disk = new Topic("a replica whose disk fails stops reading its primary's stream until the disk works again");
        disk.mutable("replica-ignore-disk-write-errors", yesNo(), false);

        var lists = new Topic("the middle of a list is not compressed: it would save less memory than it costs time");
        lists.mutable("list-compress-depth", integer(0, MAX), 0);

        var replication = new Topic("replication decides this itself: a replica loads from a temporary file");
        replication.mutable("repl-diskless-load", oneOf("disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load"), "disabled");
        replication.mutable("repl-rdb-channel", yesNo(), true);
        replication.mutable("repl-disable-tcp-nodelay", yesNo(), false);
        replication.mutable("dual-channel-replication-enabled", yesNo(), false);
        replication.mutable("replica-full-sync-buffer-limit", hugeMemory(), 0L);

        var cluster = new Topic("a node decides by itself when migrated slots change their owner, exits when it cannot save nodes.conf, and does not sample commands");
        cluster.mutable("slot-migration-max-failover-repl-bytes", longInteger(-1, LONG_MAX), 0L);
        cluster.mutable("cluster-slot-migration-handoff-max-lag-bytes", hugeMemory(), 1L << 20);
        cluster.mutable("cluster-slot-migration-write-pause-timeout", longInteger(0, LONG_MAX), 10_000L);
        cluster.mutable("cluster-slot-migration-sync-buffer-drain-timeout", longInteger(0, LONG_MAX), 60_000L);
        cluster.mutable("cluster-slot-migration-max-archived-tasks", integer(1, MAX), 32);
        cluster.mutable("cluster-config-save-behavior", oneOf("sync", "best-effort"), "sync");
        cluster.mutable("cluster-compatibility-sample-ratio", integer(0, 100), 0);

        var arrays = new Topic("an array has its own layout, in nodes of up to 128 elements");
        arrays.mutable("array-slice-size", integer(256, 65_536), 4096);
        arrays.mutable("array-sparse-kmax", integer(0, 256), 10);
        arrays.mutable("array-sparse-kmin", integer(0, 256), 5);

        var missing = new Topic("a node has no histograms of the memory of keys");
        missing.mutable("key-memory-histograms", yesNo(), false);

        var slowlog = new Topic("an entry of SLOWLOG always keeps up to 32 arguments, and 128 bytes of each");
        slowlog.mutable("slowlog-entry-max-argc", integer(2, MAX), 32);
        slowlog.mutable("slowlog-entry-max-string-len", longInteger(1, LONG_MAX), 128L);

        var damage = new Topic("a damaged append-only file is repaired with `dunlin-node check-aof --fix`");
        damage.mutable("aof-load-corrupt-tail-max-size", longInteger(0, LONG_MAX), 0L);

        var tests = new Topic("only the test suites of Redis and Valkey set it, to slow down or check their own code");
        tests.mutable("rdb-key-save-delay", integer(Integer.MIN_VALUE, MAX), 0);
        tests.mutable("key-load-delay", integer(Integer.MIN_VALUE, MAX), 0);
        tests.mutable("enable-debug-assert", yesNo(), false);

        var expiry = new Topic("SCAN and RANDOMKEY delete the expired keys that they find, in transactions and scripts too");
        expiry.mutable("lazyexpire-nested-arbitrary-keys", yesNo(), true);
        var lua = new Topic("scripts do not get `getfenv`, `setfenv` and `newproxy`");
        lua.fixed("lua-enable-deprecated-api", yesNo(), false);
        var crashes = new Topic("a node logs a stalled loop by itself, and exits after an internal error that may have changed data");
        crashes.mutable("watchdog-period", integer(0, MAX), 0);
        crashes.mutable("use-exit-on-panic", yesNo(), false);

        var announced = new Topic("all clients are told the same address, so only the default is accepted");
        String instead = "all clients are told the same; use cluster-announce-ip and cluster-announce-port";
        announced.mutable("cluster-announce-client-ipv4", SpecialTypes.only(text(), "", instead), "");
        announced.mutable("cluster-announce-client-ipv6", SpecialTypes.only(text(), "", instead), "");
        announced.mutable("cluster-announce-client-port", SpecialTypes.only(integer(0, 65535), 0, instead), 0);

        var templates = new Topic("each hash stores its own field names");
        templates.mutable("hash-min-template-entries", longInteger(0, LONG_MAX), 0L);
        templates.mutable("hash-max-template-entries", longInteger(0, LONG_MAX), 0L);
        templates.mutable("hash-rdb-load-min-template-entries", longInteger(0, LONG_MAX), 0L);
        templates.mutable("hash-rdb-load-max-template-entries", longInteger(0, LONG_MAX), 0L);
        templates.mutable("hash-rdb-load-template-disassembly-threshold", longInteger(0, LONG_MAX), 0L);

        // Valkey takes the name of a codec, and Redis a level.
        var compression = new Topic("the replication stream is not compressed");
        compression.mutable("repl-compression", text(), "no");
        compression.mutable("repl-compression-max-latency", integer(0, MAX), 100);

        var hotKeys = new Topic("a node does not sample keys as Valkey does");
        hotKeys.mutable("hotkeys-top-k", integer(0, MAX), 16);
        hotKeys.mutable("hotkeys-sampling-percentage", integer(0, 100), 1);
        hotKeys.mutable("hotkeys-window-seconds", integer(0, MAX), 1);

        var preferred = new Topic("no client is preferred because of its address");
        preferred.mutable("priority-subnets", words(), List.of());
        preferred.mutable("priority-preemptive-poll-interval-us", integer(0, MAX), 2000);
        preferred.mutable("maxclients-reserved", integer(0, MAX), 0);

        var throttling = new Topic("writers are not slowed down for a replica that lags");
        throttling.mutable("repl-throttling-enabled", yesNo(), false);

        var peers = new Topic("a node checks only the CA of another node's certificate, so only the default is accepted");
        peers.mutable("tls-expected-peer-name", SpecialTypes.only(text(), "",
                "a node does not check the names of other nodes; before you remove this line, use a CA that signs only for your nodes, or protect the cluster bus with cluster-bus-secret-file"), "");

        var priority = new Topic("the replica with the newest data takes over; see also `replica-priority`");
        priority.mutable("cluster-replica-priority", longInteger(0, LONG_MAX), 0L);

        var backups = new Topic("a node has no BACKUP command; use `clusterctl backup` and `clusterctl import`");
        backups.fixed("backupdirname", text(), "backupdir");
        backups.mutable("backup-sealed-ttl", longInteger(0, LONG_MAX), 0L);
        backups.fixed("preload-file", SpecialTypes.only(text(), "", "load the file with clusterctl import"), "");

        List<Topic> others = List.of(forks, pinning, ticks, cores, freeing, slices, order, versions, checks, disk, lists, replication, cluster, arrays, missing, slowlog, damage, tests, expiry, lua, crashes, announced,
                templates, compression, hotKeys, preferred, throttling, peers, priority, backups);
        return Stream.of(others, AccessDirectives.reasons(), NetworkDirectives.reasons(), ProcessDirectives.reasons()).flatMap(List::stream).toList();
    }
    // spotless:on
}
