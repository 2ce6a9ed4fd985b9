// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.hugeMemory;
import static dev.dunlin.node.config.SettingTypes.integer;
import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.memory;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.pathName;
import static dev.dunlin.node.config.SettingTypes.secret;
import static dev.dunlin.node.config.SettingTypes.text;
import static dev.dunlin.node.config.SettingTypes.words;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Every directive that a node implements, with the name and, unless its text says otherwise, the
/// default of Redis 7.0. Those that a node only accepts are in [AcceptedDirectives].
///
/// A row is all that a directive needs to be read, shown, changed and written back, and to be described in docs/reference/configuration.md. The unit of
/// its value is in the text.
public final class Directives {
    public static final int CLUSTER_DATABASES_MAX = 1024;

    private static final int MAX = Integer.MAX_VALUE;
    private static final List<Topic> TOPICS = new ArrayList<>();

    // spotless:off
    private static final Topic NETWORK = topic("Network");

    public static final Setting<Integer> PORT = NETWORK.mutable("port", integer(0, 65535), 6379,
            "port for clients without TLS; 0 for none");
    public static final Setting<List<String>> BIND = NETWORK.mutable("bind", words(), List.of("*", "-::*"),
            "addresses to listen on; a `-` in front allows an address to be missing. A change does not move the cluster bus or `http-port`");
    public static final Setting<Integer> HTTP_PORT = NETWORK.fixed("http-port", integer(0, 65535), 0,
            "port for `/live`, `/ready`, `/active` and `/metrics` over HTTP; 0 for none");
    public static final Setting<Integer> HTTP_ACTIVE_PORT = NETWORK.fixed("http-active-port", integer(0, 65535), 0,
            "port for only `/active`, for health checks from outside; 0 for none");
    public static final Setting<Integer> TCP_BACKLOG = NETWORK.fixed("tcp-backlog", integer(0, MAX), 10_000,
            "connections that may wait to be accepted; the kernel allows at most `net.core.somaxconn`. Redis has 511");
    public static final Setting<String> IO_TRANSPORT = NETWORK.fixed("io-transport", oneOf("auto", "io_uring", "epoll", "nio"), "auto",
            "the socket I/O mechanism; `auto` takes `epoll` on Linux, and else `nio`");

    public static final Setting<String> AVAILABILITY_ZONE = NETWORK.mutable("availability-zone", text(), "",
            "the node's zone, which HELLO and INFO report to clients that prefer nearby nodes");

    private static final Topic CLIENTS = topic("Clients");

    public static final Setting<String> REQUIRE_PASS = CLIENTS.mutable("requirepass", secret(), "",
            "password of the user `default`; empty for none");
    public static final Setting<Integer> MAX_CLIENTS = CLIENTS.mutable("maxclients", integer(1, MAX), 10000,
            "maximum number of client connections");
    public static final Setting<String> MAX_MEMORY_CLIENTS = CLIENTS.mutable("maxmemory-clients", SpecialTypes.memoryOrPercent(), "0",
            "memory for the buffers of all clients, as bytes or as a share of `maxmemory`; the largest are disconnected first; 0 applies only the limit of buffer memory");
    public static final Setting<BufferLimits> OUTPUT_BUFFER_LIMIT = CLIENTS.mutable("client-output-buffer-limit", new BufferLimits.Type(), BufferLimits.DEFAULT,
            "limits of a client's output buffer, above which the client is disconnected: hard limit, soft limit, and seconds for which the soft limit may be exceeded. For replicas, the hard limit counts memory beyond the backlog, and the soft limit applies only while they read nothing; see `repl-spill-limit`");
    public static final Setting<Long> QUERY_BUFFER_BYTES_MAX = CLIENTS.mutable("client-query-buffer-limit", memory(1 << 20), 1L << 30,
            "bytes of one request, or of a transaction that has not run yet");
    public static final Setting<Long> MAX_BULK_BYTES = CLIENTS.mutable("proto-max-bulk-len", memory(1 << 20), 512L << 20,
            "bytes of one argument, and of a string that grows");

    public static final Setting<Long> BUSY_REPLY_THRESHOLD = CLIENTS.mutable("busy-reply-threshold", longInteger(0, Long.MAX_VALUE), 5000L,
            "milliseconds after which a running script can be killed, and other clients are told that the node is busy; 0 for never", "lua-time-limit");

    public static final Setting<String> NOTIFY_KEYSPACE_EVENTS = CLIENTS.mutable("notify-keyspace-events", text("letters of event classes", EventLetters::normalize), "",
            "which changes of keys are published to subscribers: letters as in Redis 8.8, including `o`, `c` and the subkey channels `STIV`; empty for none");

    public static final Setting<Long> TRACKING_TABLE_MAX_KEYS = CLIENTS.mutable("tracking-table-max-keys", longInteger(0, Long.MAX_VALUE), 1_000_000L,
            "keys that are tracked for client-side caching; with 0, only the Java heap limits them");

    public static final Setting<String> REDIS_VERSION = CLIENTS.fixed("redis-version", text("like `8.8.0`", SpecialTypes::version), Version.REDIS,
            "the [version of Redis](compatibility.md#the-reported-version) that INFO, HELLO and scripts report. It changes no command");

    private static final Topic MEMORY = topic("Memory");

    public static final Setting<Long> MAX_MEMORY = MEMORY.mutable("maxmemory", hugeMemory(), 0L,
            "bytes for data, clients and the backlog; 0 allows all that a node can hold");
    public static final Setting<String> MAX_MEMORY_POLICY = MEMORY.mutable("maxmemory-policy", oneOf("volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl", "volatile-lrm", "allkeys-lru", "allkeys-lfu", "allkeys-random", "allkeys-lrm",  "noeviction"), "noeviction",
            "what is evicted when `maxmemory` is reached; `noeviction` refuses writes");
    public static final Setting<Integer> MAX_MEMORY_SAMPLES = MEMORY.mutable("maxmemory-samples", integer(1, MAX), 5,
            "keys sampled for each eviction; more samples follow the policy more closely and take longer");
    public static final Setting<Integer> RECEIPT_TTL = MEMORY.mutable("receipt-ttl", integer(1, MAX), 86_400,
            "seconds for which an id of `ONCE ID` is remembered; after that it counts as new. A change applies to later requests");
    public static final Setting<Integer> RECEIPT_MAX_MEMORY_PERCENT = MEMORY.mutable("receipt-maxmemory-percent", integer(1, 100), 50,
            "the part of `maxmemory` that the receipts of requests with ids may take; beyond it, new ids are refused with OOM");
    public static final Setting<Integer> EVICTION_TENACITY = MEMORY.mutable("maxmemory-eviction-tenacity", integer(0, 100), 10,
            "how long evicting may delay a command: 10 is half a millisecond, 100 until there is room");
    public static final Setting<Boolean> REPLICA_IGNORE_MAX_MEMORY = MEMORY.mutable("replica-ignore-maxmemory", yesNo(), true,
            "a replica evicts nothing by itself and follows its primary", "slave-ignore-maxmemory");
    public static final Setting<Integer> LFU_DECAY_TIME = MEMORY.mutable("lfu-decay-time", integer(0, MAX), 1,
            "minutes without access after which the access counter of a key is lowered by one");
    public static final Setting<Integer> LFU_LOG_FACTOR = MEMORY.mutable("lfu-log-factor", integer(0, MAX), 10,
            "how slowly the access counter of a key grows");
    public static final Setting<Boolean> LAZYFREE_LAZY_EVICTION = MEMORY.mutable("lazyfree-lazy-eviction", yesNo(), false,
            "log evicted keys as UNLINK, so that Redis replicas free them in the background");
    public static final Setting<Boolean> LAZYFREE_LAZY_EXPIRE = MEMORY.mutable("lazyfree-lazy-expire", yesNo(), false,
            "log expired keys as UNLINK, likewise");
    public static final Setting<Boolean> LAZYFREE_LAZY_SERVER_DEL = MEMORY.mutable("lazyfree-lazy-server-del", yesNo(), false,
            "log UNLINK for keys that a command deletes as a side effect, such as a set that SPOP empties");
    public static final Setting<Boolean> ACTIVE_DEFRAG = MEMORY.mutable("activedefrag", yesNo(), true,
            "defragment memory, so that unused memory returns to the operating system. On by default, unlike in Redis");
    public static final Setting<Long> DEFRAG_IGNORE_BYTES = MEMORY.mutable("active-defrag-ignore-bytes", memory(1), 16L << 20,
            "wasted bytes below which defragmentation does not run");
    public static final Setting<Integer> DEFRAG_THRESHOLD_LOWER = MEMORY.mutable("active-defrag-threshold-lower", integer(0, 1000), 5,
            "percent of wasted memory at which defragmentation starts");
    public static final Setting<Integer> DEFRAG_THRESHOLD_UPPER = MEMORY.mutable("active-defrag-threshold-upper", integer(0, 1000), 100,
            "percent of wasted memory at which defragmentation uses `active-defrag-cycle-max`");
    public static final Setting<Integer> DEFRAG_CYCLE_MIN = MEMORY.mutable("active-defrag-cycle-min", integer(1, 99), 1,
            "percent of CPU time for defragmentation at the lower threshold");
    public static final Setting<Integer> DEFRAG_CYCLE_MAX = MEMORY.mutable("active-defrag-cycle-max", integer(1, 99), 25,
            "percent of CPU time for defragmentation at the upper threshold");

    private static final Topic KEYS = topic("Keys");

    public static final Setting<Integer> DATABASES = KEYS.fixed("databases", integer(1, MAX), 16,
            "number of databases of a standalone node");
    public static final Setting<Integer> ACTIVE_EXPIRE_EFFORT = KEYS.mutable("active-expire-effort", integer(1, 10), 1,
            "how much CPU time the background deletion of expired keys may use");
    public static final Setting<Boolean> IMPORT_MODE = KEYS.mutable("import-mode", yesNo(), false,
            "for use while another program imports data: expired keys are hidden but not deleted, and none is evicted");
    public static final Setting<Long> HASH_MAX_LISTPACK_ENTRIES = KEYS.mutable("hash-max-listpack-entries", longInteger(0, Long.MAX_VALUE), 512L,
            "fields up to which a hash is kept in its compact form", "hash-max-ziplist-entries");
    public static final Setting<Long> HASH_MAX_LISTPACK_VALUE = KEYS.mutable("hash-max-listpack-value", memory(0), 64L,
            "bytes of a field or value up to which a hash is kept in its compact form", "hash-max-ziplist-value");
    public static final Setting<Integer> LIST_MAX_LISTPACK_SIZE = KEYS.mutable("list-max-listpack-size", integer(Integer.MIN_VALUE, MAX), -2,
            "size of a list node: a number of elements, or -1 to -5 for 4, 8, 16, 32, 64 KiB", "list-max-ziplist-size");
    public static final Setting<Long> SET_MAX_INTSET_ENTRIES = KEYS.mutable("set-max-intset-entries", longInteger(0, Long.MAX_VALUE), 512L,
            "members up to which a set of integers is kept in its compact form");
    public static final Setting<Long> SET_MAX_LISTPACK_ENTRIES = KEYS.mutable("set-max-listpack-entries", longInteger(0, Long.MAX_VALUE), 128L,
            "members up to which any other set is kept in its compact form");
    public static final Setting<Long> SET_MAX_LISTPACK_VALUE = KEYS.mutable("set-max-listpack-value", longInteger(0, Long.MAX_VALUE), 64L,
            "bytes of a member up to which a set is kept in its compact form");
    public static final Setting<Long> ZSET_MAX_LISTPACK_ENTRIES = KEYS.mutable("zset-max-listpack-entries", longInteger(0, Long.MAX_VALUE), 128L,
            "members up to which a sorted set is kept in its compact form", "zset-max-ziplist-entries");
    public static final Setting<Long> ZSET_MAX_LISTPACK_VALUE = KEYS.mutable("zset-max-listpack-value", memory(0), 64L,
            "bytes of a member up to which a sorted set is kept in its compact form", "zset-max-ziplist-value");
    public static final Setting<Long> STREAM_NODE_MAX_BYTES = KEYS.mutable("stream-node-max-bytes", memory(0), 4096L,
            "bytes of a node of a stream; 0 for no limit");
    public static final Setting<Long> STREAM_NODE_MAX_ENTRIES = KEYS.mutable("stream-node-max-entries", longInteger(0, Long.MAX_VALUE), 100L,
            "entries in a node of a stream; 0 for no limit");
    public static final Setting<Integer> STREAM_IDMP_DURATION = KEYS.mutable("stream-idmp-duration", integer(1, 86_400), 100,
            "seconds for which a stream remembers an id of XADD IDMP; a stream keeps the value that it had at its first use, until XCFGSET changes it");
    public static final Setting<Integer> STREAM_IDMP_MAXSIZE = KEYS.mutable("stream-idmp-maxsize", integer(1, 10_000), 100,
            "how many ids of XADD IDMP a stream remembers for each producer; a stream keeps the value in the same way");
    public static final Setting<Long> HLL_SPARSE_MAX_BYTES = KEYS.mutable("hll-sparse-max-bytes", memory(0), 3000L,
            "bytes up to which a HyperLogLog is kept in its compact form");

    private static final Topic DUMP_FILE = topic("The dump file");

    public static final Setting<String> DIR = DUMP_FILE.guarded("dir", pathName(), ".",
            "directory of all files of the node");
    public static final Setting<String> DUMP_FILE_NAME = DUMP_FILE.guarded("dbfilename", SpecialTypes.fileName("dbfilename", "filename"), "dump.rdb",
            "name of the dump file");
    public static final Setting<List<SavePoint>> SAVE = DUMP_FILE.mutable("save", new SavePoint.Type(), SavePoint.DEFAULT,
            "pairs of seconds and changes: save after so many seconds if there were at least so many changes; `\"\"` for never");
    public static final Setting<Boolean> STOP_WRITES_ON_BGSAVE_ERROR = DUMP_FILE.mutable("stop-writes-on-bgsave-error", yesNo(), true,
            "refuse writes while the last save has failed");
    public static final Setting<Boolean> RDB_COMPRESSION = DUMP_FILE.mutable(
            "rdbcompression", SpecialTypes.compression(), true,
            "compress strings with LZF. The codecs of Valkey 9.2 all mean `yes`");
    public static final Setting<Boolean> RDB_NEWER_VERSIONS = DUMP_FILE.mutable("rdb-version-check", SpecialTypes.relaxed(), false,
            "with `relaxed`, files, full syncs and RESTORE payloads of [newer servers](redis-versions.md#newer-servers) are loaded if all their records are known");
    public static final Setting<String> RDB_FORMAT = DUMP_FILE.mutable("rdb-format", oneOf("redis", "valkey", "common", "redis-8.8"), "redis",
            "how dumps, DUMP and `redis-cli --rdb` write field TTLs: for Redis 7.4 and later, for Valkey 9 and later, or not at all (`common`), which also lets older servers be replicas and MIGRATE targets; `redis-8.8` writes everything for Redis 8.8, and lets it be a replica while there are [arrays, idempotent ids or released entries](redis-versions.md#data-of-redis-88); Dunlin reads each format");
    public static final Setting<Boolean> RDB_CHECKSUM = DUMP_FILE.fixed("rdbchecksum", yesNo(), true,
            "write a checksum at the end of the file, and verify it when loading");
    public static final Setting<Boolean> RDB_SAVE_INCREMENTAL_FSYNC = DUMP_FILE.mutable("rdb-save-incremental-fsync", yesNo(), true,
            "sync every few megabytes instead of all at the end");
    public static final Setting<Boolean> RDB_DEL_SYNC_FILES = DUMP_FILE.mutable("rdb-del-sync-files", yesNo(), false,
            "do not keep the data set that a replica has received as its dump file, if it neither saves nor logs");

    private static final Topic APPEND_ONLY_FILE = topic("The append-only file");

    public static final Setting<Boolean> APPEND_ONLY = APPEND_ONLY_FILE.mutable("appendonly", yesNo(), false,
            "log every write to a file");
    public static final Setting<String> APPEND_FSYNC = APPEND_ONLY_FILE.mutable("appendfsync", oneOf("everysec", "always", "no"), "everysec",
            "when writes are synced to disk: once a second (`everysec`), before the reply (`always`), or when the kernel decides (`no`)");
    public static final Setting<String> APPEND_FILE_NAME = APPEND_ONLY_FILE.fixed("appendfilename", SpecialTypes.fileName("appendfilename", "filename"), "appendonly.aof",
            "first part of the names of the files");
    public static final Setting<String> APPEND_DIR_NAME = APPEND_ONLY_FILE.fixed("appenddirname", SpecialTypes.fileName("appenddirname", "dirname"), "appendonlydir",
            "directory of the files, inside `dir`");
    public static final Setting<Integer> AUTO_AOF_REWRITE_PERCENTAGE = APPEND_ONLY_FILE.mutable("auto-aof-rewrite-percentage", integer(0, MAX), 100,
            "growth since the last rewrite that starts the next one; 0 for never");
    public static final Setting<Long> AUTO_AOF_REWRITE_MIN_SIZE = APPEND_ONLY_FILE.mutable("auto-aof-rewrite-min-size", memory(0), 64L << 20,
            "bytes below which the file is not rewritten by itself");
    public static final Setting<Boolean> NO_APPEND_FSYNC_ON_REWRITE = APPEND_ONLY_FILE.mutable("no-appendfsync-on-rewrite", yesNo(), false,
            "do not sync while a save or a rewrite is running; lossless mode with `appendfsync always` ignores it");
    public static final Setting<Boolean> AOF_LOAD_TRUNCATED = APPEND_ONLY_FILE.mutable("aof-load-truncated", yesNo(), true,
            "load a file whose last command is cut off, without that command; `no` refuses to start");
    public static final Setting<Boolean> AOF_LOAD_FAILED_JSON = APPEND_ONLY_FILE.mutable("aof-load-failed-json", yesNo(), false,
            "load a file of another server that has JSON writes, without any write that fails here; `no` refuses to start");
    public static final Setting<Boolean> AOF_USE_RDB_PREAMBLE = APPEND_ONLY_FILE.mutable("aof-use-rdb-preamble", yesNo(), true,
            "rewrite into the format of the dump file, which is smaller and loads faster than commands");
    public static final Setting<Boolean> AOF_REWRITE_INCREMENTAL_FSYNC = APPEND_ONLY_FILE.mutable("aof-rewrite-incremental-fsync", yesNo(), true,
            "sync a rewrite every few megabytes instead of all at the end");
    public static final Setting<Boolean> AOF_TIMESTAMP_ENABLED = APPEND_ONLY_FILE.mutable("aof-timestamp-enabled", yesNo(), false,
            "write timestamps into the file, so that it can be truncated to a point in time with `check-aof --truncate-to-timestamp`");
    public static final Setting<Integer> FILE_CHECK_INTERVAL = APPEND_ONLY_FILE.mutable("file-check-interval", integer(0, MAX), 600,
            "seconds between two background checks of the node's files for damage; 0 for never");
    public static final Setting<Long> FILE_CHECK_RATE = APPEND_ONLY_FILE.mutable("file-check-rate", memory(1L << 20), 8L << 20,
            "bytes per second that such a check reads");
    public static final Setting<Long> SET_ASIDE_MAX_SIZE = APPEND_ONLY_FILE.mutable("set-aside-max-size", memory(0), 32L << 30,
            "bytes of [copies that are set aside](../protect/set-aside.md); at this limit, what would replace data waits. With 0, such data is deleted");
    public static final Setting<Boolean> AOF_DISABLE_AUTO_GC = APPEND_ONLY_FILE.mutable("aof-disable-auto-gc", yesNo(), false,
            "keep the files that a rewrite has replaced");

    private static final Topic SHUTDOWN = topic("Shutdown");

    public static final Setting<List<String>> SHUTDOWN_ON_SIGTERM = SHUTDOWN.mutable("shutdown-on-sigterm", SpecialTypes.shutdownOptions(), List.of(),
            "SHUTDOWN options that apply on SIGTERM");
    public static final Setting<Integer> SHUTDOWN_TIMEOUT = SHUTDOWN.mutable("shutdown-timeout", integer(0, MAX), 10,
            "seconds that a shutdown waits for replicas");
    public static final Setting<Boolean> AUTO_FAILOVER_ON_SHUTDOWN = SHUTDOWN.mutable("auto-failover-on-shutdown", yesNo(), false,
            "a primary of a cluster hands its slots to a replica before it ends");

    private static final Topic REPLICATION = topic("Replication");

    public static final Setting<String> REPLICA_OF = REPLICATION.fixed("replicaof", SpecialTypes.primaryAddress(), "",
            "host and port of the primary; empty for none", "slaveof");
    public static final Setting<String> MASTER_AUTH = REPLICATION.mutable("masterauth", secret(), "",
            "password for the primary", "primaryauth");
    public static final Setting<String> MASTER_USER = REPLICATION.mutable("masteruser", secret(), "",
            "user for the primary; empty for `default`", "primaryuser");
    public static final Setting<Boolean> REPLICA_READ_ONLY = REPLICATION.mutable("replica-read-only", yesNo(), true,
            "a replica refuses writes of clients", "slave-read-only");
    public static final Setting<Boolean> REPLICA_SERVE_STALE_DATA = REPLICATION.mutable("replica-serve-stale-data", yesNo(), true,
            "a replica without a link to its primary answers reads", "slave-serve-stale-data");
    public static final Setting<String> PROPAGATION_ERROR_BEHAVIOR = REPLICATION.mutable("propagation-error-behavior", oneOf("ignore", "panic", "panic-on-replicas"), "ignore",
            "what happens when a command from the primary or the append-only file fails: with `ignore` it is logged and counted, and a replica does a full sync; with `panic` the node exits");
    public static final Setting<Boolean> REPLICA_REFUSE_OLDER_PRIMARY = REPLICATION.mutable("replica-refuse-older-primary", yesNo(), false,
            "outside a cluster, a replica keeps its data and stops following a primary that comes back without some of its writes");
    public static final Setting<Integer> REPLICA_PRIORITY = REPLICATION.mutable("replica-priority", integer(0, MAX), 100,
            "the lower, the sooner this replica is promoted, by Sentinel or in a [shard with primary ports](../applications/one-shard.md#which-replica-takes-over); 0 for never", "slave-priority");
    public static final Setting<Boolean> REPLICA_ANNOUNCED = REPLICATION.mutable("replica-announced", yesNo(), true,
            "SENTINEL REPLICAS lists this replica");
    public static final Setting<String> REPLICA_ANNOUNCE_IP = REPLICATION.mutable("replica-announce-ip", text(), "",
            "address announced to the primary and to Sentinel; empty for the address of the connection", "slave-announce-ip");
    public static final Setting<Integer> REPLICA_ANNOUNCE_PORT = REPLICATION.mutable("replica-announce-port", integer(0, 65535), 0,
            "port announced to the primary and to Sentinel; 0 for `port`. With a `replica-port`, the port at which clients reach that", "slave-announce-port");
    public static final Setting<Integer> MIN_REPLICAS_TO_WRITE = REPLICATION.mutable("min-replicas-to-write", integer(0, MAX), 0,
            "replicas that must be connected for writes to be accepted; 0 for none", "min-slaves-to-write");
    public static final Setting<Integer> MIN_REPLICAS_MAX_LAG = REPLICATION.mutable("min-replicas-max-lag", integer(0, MAX), 10,
            "a replica counts as connected for this many seconds after its last acknowledgement", "min-slaves-max-lag");
    public static final Setting<Long> REPL_BACKLOG_BYTES = REPLICATION.mutable("repl-backlog-size", memory(1), 64L << 20,
            "bytes of the replication stream kept for replicas that reconnect; at least 16kb are kept. Unless the configuration file or the command line names it, 64mb is reduced to fit the node: to a sixteenth of `maxmemory` beyond 128mb, a third of buffer memory, or 256mb for all nodes of a process, but not below 1mb. With `maxmemory` and no `allkeys` policy, only 1mb of that default is reserved, and the rest uses free memory. INFO shows the reserved size");
    public static final Setting<Long> REPL_BACKLOG_TTL = REPLICATION.mutable("repl-backlog-ttl", longInteger(0, Long.MAX_VALUE), 3600L,
            "seconds after the last replica has gone until the backlog is freed; 0 for never. In a cluster it is kept while the shard has other nodes");
    public static final Setting<Long> REPL_SPILL_LIMIT = REPLICATION.mutable("repl-spill-limit", memory(0), 4L << 30,
            "how far a replica or a follower may lag, also during a full sync or while the follower is away. Its part of the replication stream waits in temporary files in `dir`; 0 keeps it in memory only");
    public static final Setting<Long> CHANGE_FEED_BACKLOG_BYTES = REPLICATION.mutable("change-feed-backlog-size", memory(0), 64L << 20,
            "the smallest backlog while an archive or a standby follows the cluster. It is capped at a sixteenth of"
                + " `maxmemory` and three eighths of buffer memory; for more, raise `repl-backlog-size`."
                + " What a follower misses beyond it waits on disk, up to `repl-spill-limit`");
    public static final Setting<Boolean> STANDBY_ASK_PARTNER = REPLICATION.mutable("standby-ask-partner",
            yesNo(), false,
            "whether a cluster without a role fails `/active` until `clusterctl standby follow` has asked the other "
                    + "region, for at most 5 minutes");
    public static final Setting<Boolean> STANDBY_REQUIRE_ROLE = REPLICATION.mutable("standby-require-role",
            yesNo(), false,
            "whether an empty shard without a role refuses writes and fails `/active` until the other region has "
                    + "answered, or until `clusterctl standby activate`. It implies `standby-ask-partner`. "
                    + "Unless you set it, it is `yes` while the cluster is in a pair");
    public static final Setting<Boolean> STANDBY_REMOTE_DEMOTION = REPLICATION.mutable("standby-remote-demotion",
            yesNo(), true,
            "whether the other region's follower may demote this cluster after a forced promotion. With `no`, only "
                    + "its own follower does that, so a clone of the standby cannot. "
                    + "Unless you set it, it is `no` while the cluster is in a pair");
    public static final Setting<Integer> REPL_TIMEOUT = REPLICATION.mutable("repl-timeout", integer(1, MAX), 60,
            "seconds without traffic after which a replication link is closed");
    public static final Setting<Integer> REPL_PING_REPLICA_PERIOD = REPLICATION.mutable("repl-ping-replica-period", integer(1, MAX), 10,
            "seconds between two pings to replicas", "repl-ping-slave-period");
    public static final Setting<Boolean> REPL_ASSUME_FIELD_TTLS = REPLICATION.mutable("repl-assume-field-ttls", yesNo(), false,
            "send field TTLs to replicas that do not announce that they read them, such as Redis 7.4; otherwise their full sync is refused while any field has a TTL");
    public static final Setting<Boolean> REPL_DISKLESS_SYNC = REPLICATION.mutable("repl-diskless-sync", yesNo(), true,
            "send a new replica the data set while it is being written, not from a file");
    public static final Setting<Integer> REPL_DISKLESS_SYNC_DELAY = REPLICATION.mutable("repl-diskless-sync-delay", integer(0, MAX), 5,
            "seconds to wait for more replicas that can share a full sync; in a cluster the default is not to wait");
    public static final Setting<Integer> REPL_DISKLESS_SYNC_MAX_REPLICAS = REPLICATION.mutable("repl-diskless-sync-max-replicas", integer(0, MAX), 0,
            "replicas at which a full sync begins without waiting; 0 for no maximum");

    private static final Topic CLUSTER = topic("Cluster");

    public static final Setting<Boolean> CLUSTER_ENABLED = CLUSTER.fixed("cluster-enabled", yesNo(), false,
            "be a node of a cluster");
    public static final Setting<Integer> CLUSTER_DATABASES = CLUSTER.fixed("cluster-databases", integer(1, CLUSTER_DATABASES_MAX), 1,
            "number of databases of a cluster node; all nodes should have the same number. With a primary port, 1 stands for `databases`");
    public static final Setting<Integer> CLUSTER_SLOT_MIGRATION_LOG_MAX_LEN = CLUSTER.mutable("cluster-slot-migration-log-max-len", integer(0, MAX), 1000,
            "finished slot migrations that CLUSTER GETSLOTMIGRATIONS still lists");
    public static final Setting<List<String>> CLUSTER_SLOT_STATS = CLUSTER.mutable("cluster-slot-stats-enabled", SpecialTypes.slotMetrics(), List.of(),
            "what CLUSTER SLOT-STATS reports besides the number of keys: CPU time, network bytes, memory. `yes` is all three");
    public static final Setting<String> CLUSTER_CONFIG_FILE = CLUSTER.fixed("cluster-config-file", pathName(), "nodes.conf",
            "file with the node's identity and what it knows of the cluster; the node alone writes it");
    public static final Setting<Long> CLUSTER_NODE_TIMEOUT = CLUSTER.mutable("cluster-node-timeout", longInteger(0, Long.MAX_VALUE), 15000L,
            "milliseconds without an answer after which a node counts as failed");
    public static final Setting<Long> CLUSTER_SCRIPT_TIMEOUT = CLUSTER.mutable("cluster-script-timeout", longInteger(-1, Long.MAX_VALUE), 0L,
            "milliseconds for which a script may run on a primary that has a replica, and at least one node timeout. Then it is stopped or, if it has written, a replica takes over. 0 for two node timeouts, -1 for no limit");
    public static final Setting<Long> CLUSTER_PING_INTERVAL = CLUSTER.mutable("cluster-ping-interval", longInteger(0, Long.MAX_VALUE), 0L,
            "most milliseconds between two pings to a node; 0, or anything longer, means half the node timeout");
    public static final Setting<Integer> CLUSTER_PORT = CLUSTER.fixed("cluster-port", integer(0, 65535), 0,
            "port for other nodes; 0 for `port` + 10000, or with `tls-cluster` for `tls-port` + 10000");
    public static final Setting<String> CLUSTER_ANNOUNCE_IP = CLUSTER.mutable("cluster-announce-ip", text(), "",
            "address or name announced to clients and nodes; empty for the address that they see");
    public static final Setting<String> CLUSTER_ANNOUNCE_HOSTNAME = CLUSTER.mutable("cluster-announce-hostname", text("host name", SpecialTypes::hostname), "",
            "host name that can be announced to clients instead of the address");
    public static final Setting<String> CLUSTER_ANNOUNCE_HUMAN_NODENAME = CLUSTER.mutable("cluster-announce-human-nodename", text("name without spaces", SpecialTypes::nodename), "",
            "a readable node name, which other nodes learn too");
    public static final Setting<String> CLUSTER_ANNOUNCE_LOCATION = CLUSTER.mutable("cluster-announce-location", text("`zone/machine`", SpecialTypes::location), "",
            "where the node runs, for plans, for `clusterctl check` and for the keepers of lossless mode; an empty zone stands for `availability-zone`, an empty machine for the IP address");
    public static final Setting<String> CLUSTER_ANNOUNCE_EXTERNAL = CLUSTER.mutable("cluster-announce-external", text("`host:port`", SpecialTypes::externalAddress), "",
            "where clients outside the cluster's network reach this node's `external-port`; empty for the usual address");
    public static final Setting<Integer> CLUSTER_ANNOUNCE_PORT = CLUSTER.mutable("cluster-announce-port", integer(0, 65535), 0,
            "port announced to clients; 0 for `port`");
    public static final Setting<Integer> CLUSTER_ANNOUNCE_TLS_PORT = CLUSTER.mutable("cluster-announce-tls-port", integer(0, 65535), 0,
            "TLS port announced to clients; 0 for `tls-port`");
    public static final Setting<Integer> CLUSTER_ANNOUNCE_BUS_PORT = CLUSTER.mutable("cluster-announce-bus-port", integer(0, 65535), 0,
            "cluster bus port announced to other nodes; 0 for `cluster-port`");
    public static final Setting<Long> CLUSTER_LINK_SENDBUF_LIMIT = CLUSTER.mutable("cluster-link-sendbuf-limit", hugeMemory(), 0L,
            "bytes that may wait on one link of the cluster bus before it is closed; 0 for 128 MiB");
    public static final Setting<String> CLUSTER_PREFERRED_ENDPOINT_TYPE = CLUSTER.mutable("cluster-preferred-endpoint-type", oneOf("ip", "hostname", "unknown-endpoint"), "ip",
            "what redirections contain: the address, the name, or the address that they already use");
    public static final Setting<Boolean> CLUSTER_REQUIRE_FULL_COVERAGE = CLUSTER.mutable("cluster-require-full-coverage", yesNo(), true,
            "refuse all keys while any slot is without an owner");
    public static final Setting<Boolean> CLUSTER_ALLOW_READS_WHEN_DOWN = CLUSTER.mutable("cluster-allow-reads-when-down", yesNo(), false,
            "answer reads while the cluster is down");
    public static final Setting<Boolean> CLUSTER_ALLOW_SHARD_CHANNELS_WHEN_DOWN = CLUSTER.mutable("cluster-allow-pubsubshard-when-down", yesNo(), true,
            "serve shard channels while the cluster is down");
    public static final Setting<Boolean> CLUSTER_FAST_FAILOVER = CLUSTER.mutable("cluster-fast-failover", yesNo(), true,
            "a primary whose process is gone counts as failed after a third of a node timeout, if a replica in sync can take over");
    public static final Setting<String> CLUSTER_VOTERS = CLUSTER.mutable("cluster-voters", oneOf("primaries", "all"), "primaries",
            "which nodes confirm a primary's lease and elect its replacement. With `all`, replicas vote too, so that the majority does not depend on where the primaries are. The control plane stores `all` in a new cluster with replicas");
    public static final Setting<Integer> CLUSTER_BACKUP_MAX_AGE = CLUSTER.mutable("cluster-backup-max-age", integer(0, MAX), 172_800,
            "seconds after which `clusterctl check` and the alerts report the last backup as old; 0 to report neither old nor failed backups");
    public static final Setting<Boolean> CLUSTER_REPLICA_NO_FAILOVER = CLUSTER.mutable("cluster-replica-no-failover", yesNo(), false,
            "this replica never takes over by itself", "cluster-slave-no-failover");
    public static final Setting<Integer> CLUSTER_REPLICA_VALIDITY_FACTOR = CLUSTER.mutable("cluster-replica-validity-factor", integer(0, MAX), 10,
            "node timeouts without a link to the primary after which a replica no longer takes over; 0 for always", "cluster-slave-validity-factor");
    public static final Setting<Integer> CLUSTER_MANUAL_FAILOVER_TIMEOUT = CLUSTER.mutable("cluster-manual-failover-timeout", integer(1, MAX), 5000,
            "milliseconds that CLUSTER FAILOVER may take");
    public static final Setting<Integer> CLUSTER_BLACKLIST_TTL = CLUSTER.mutable("cluster-blacklist-ttl", integer(0, MAX), 60,
            "seconds for which a node cannot rejoin after CLUSTER FORGET");
    public static final Setting<Boolean> CLUSTER_ALLOW_REPLICA_MIGRATION = CLUSTER.mutable("cluster-allow-replica-migration", yesNo(), true,
            "a replica may move to a primary that has none");
    public static final Setting<Integer> CLUSTER_MIGRATION_BARRIER = CLUSTER.mutable("cluster-migration-barrier", integer(0, MAX), 1,
            "replicas that a primary must keep when one moves away");

    private static final Topic WATCHING = topic("Monitoring and debugging");

    public static final Setting<Long> SLOWLOG_SLOWER_THAN = WATCHING.mutable("slowlog-log-slower-than", longInteger(-1, Long.MAX_VALUE), 10000L,
            "microseconds from which a command is noted in SLOWLOG and COMMANDLOG; 0 for all, -1 for none", "commandlog-execution-slower-than");
    public static final Setting<Long> SLOWLOG_MAX_LEN = WATCHING.mutable("slowlog-max-len", longInteger(0, Long.MAX_VALUE), 128L,
            "slow commands that are kept", "commandlog-slow-execution-max-len");
    public static final Setting<Long> LARGE_REQUEST_BYTES = WATCHING.mutable("commandlog-request-larger-than", longInteger(-1, Long.MAX_VALUE), 1L << 20,
            "bytes from which a request is noted in COMMANDLOG; 0 for all, -1 for none");
    public static final Setting<Long> LARGE_REQUEST_MAX_LEN = WATCHING.mutable("commandlog-large-request-max-len", longInteger(0, Long.MAX_VALUE), 128L,
            "commands with a large request that are kept");
    public static final Setting<Long> LARGE_REPLY_BYTES = WATCHING.mutable("commandlog-reply-larger-than", longInteger(-1, Long.MAX_VALUE), 1L << 20,
            "bytes from which a reply is noted in COMMANDLOG; 0 for all, -1 for none");
    public static final Setting<Long> LARGE_REPLY_MAX_LEN = WATCHING.mutable("commandlog-large-reply-max-len", longInteger(0, Long.MAX_VALUE), 128L,
            "commands with a large reply that are kept");
    public static final Setting<Long> LATENCY_MONITOR_THRESHOLD = WATCHING.mutable("latency-monitor-threshold", longInteger(0, Long.MAX_VALUE), 0L,
            "milliseconds from which LATENCY notes an event; 0 for never");
    public static final Setting<Boolean> LATENCY_TRACKING = WATCHING.mutable("latency-tracking", yesNo(), true,
            "measure how long each command takes, for INFO and LATENCY HISTOGRAM");
    public static final Setting<List<Double>> LATENCY_PERCENTILES = WATCHING.mutable("latency-tracking-info-percentiles", SpecialTypes.percentiles(), List.of(50.0, 99.0, 99.9),
            "percentiles that INFO shows");
    public static final Setting<String> ENABLE_DEBUG_COMMAND = WATCHING.fixed("enable-debug-command", oneOf("no", "yes", "local"), "no",
            "who may use DEBUG; `local` is a client of the same machine");
    public static final Setting<String> ENABLE_PROTECTED_CONFIGS = WATCHING.fixed("enable-protected-configs", oneOf("no", "yes", "local"), "no",
            "who may change `dir` and `dbfilename` while the node runs");
    // spotless:on

    private Directives() {}

    /// {@return all directives, including those that are only accepted}
    public static List<Setting<?>> all() {
        return Stream.of(topics(), AcceptedDirectives.reasons())
                .flatMap(List::stream)
                .flatMap(topic -> topic.settings().stream())
                .toList();
    }

    /// {@return the directives about the cluster}
    public static List<Setting<?>> ofCluster() {
        return CLUSTER.settings();
    }

    /// {@return the directives that a node implements, by topic, in the order of the manual}
    static List<Topic> topics() {
        return Stream.of(
                        TOPICS,
                        FilterDirectives.topics(),
                        AccessDirectives.topics(),
                        NetworkDirectives.topics(),
                        ProcessDirectives.topics())
                .flatMap(List::stream)
                .toList();
    }

    private static Topic topic(String title) {
        var topic = new Topic(title);
        TOPICS.add(topic);
        return topic;
    }
}
