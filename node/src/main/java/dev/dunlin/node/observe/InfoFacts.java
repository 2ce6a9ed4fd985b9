// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.node.backup.HoldState;
import dev.dunlin.node.backup.ServiceReports;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The facts that INFO reports, by section. Each method is called only when its section is asked for.
///
/// Thread: called on the node's loop.
public interface InfoFacts {
    Server server();

    Clients clients();

    Memory memory();

    Persistence persistence();

    Aof appendOnly();

    Stats stats();

    /// {@return the lines of the replication section, each with its line end}
    String replication();

    Cpu cpu();

    /// {@return the commands that were called or rejected}
    List<CommandCalls> commands();

    /// {@return which percentiles of each command's latency are reported}
    List<Double> latencyPercentiles();

    /// {@return how often each error was returned to clients, by its first word}
    Map<String, Long> errors();

    /// {@return the node's part in a cluster; null without one}
    @Nullable Membership membership();

    /// {@return the databases that have keys}
    List<Keys> keyspace();

    /// {@return the sizes of values, by database; see [KeySizeScan]}
    List<SizeHistograms> keySizes();

    /// {@return the latest session of HOTKEYS, or null}
    @Nullable HotKeySession hotKeys();

    /// How often, and for how long at most, clients had to wait because the primary's lease had lapsed.
    ///
    /// @param durability null until the node has joined, because only then does it know its mode
    /// @param configurationVersion that of the stored configuration
    /// @param directiveSources where `appendonly`, `appendfsync` and `cluster-voters` come from
    /// @param location `cluster-announce-location`
    /// @param voters `cluster-voters`
    /// @param writeRefusal the first word of the error that every write gets now, apart from OOM; empty if there is none
    /// @param promotion see [Promotions#fields]
    /// @param flushes see [Flushes#fields]
    /// @param links the fields about refused links and certificates
    record Membership(
            long leaseWaits,
            long longestLeaseWaitMs,
            @Nullable DurabilityFacts durability,
            long configurationVersion,
            Map<String, String> directiveSources,
            String location,
            Map<String, String> promotion,
            Map<String, String> flushes,
            String voters,
            DataPosition data,
            String writeRefusal,
            long clientPauseLeftMs,
            boolean warmingUp,
            Logins logins,
            Map<String, String> links,
            Home home,
            Backups backups,
            FeedStatus feed) {}

    /// @param required whether a client or replica must log in
    /// @param hasMasterauth whether this node can log in to a primary
    /// @param acceptsMasterauth whether it would let a replica in that has its own `masteruser` and `masterauth`
    record Logins(boolean required, boolean hasMasterauth, boolean acceptsMasterauth) {}

    /// @param freeBytes on the disk of `dir`; -1 if that is not known
    /// @param savePoints how many the directive `save` has
    /// @param local whether `clusterctl up` has started the node
    record Home(long freeBytes, int savePoints, boolean local) {}

    /// @param ageMaxSeconds `cluster-backup-max-age`
    /// @param copies see [dev.dunlin.base.cluster.KnownCopy]
    /// @param losses see [dev.dunlin.base.cluster.RestartLoss]
    record Backups(
            BackupStatus last,
            int ageMaxSeconds,
            HoldState held,
            CopyAge age,
            DataLineage lineage,
            Map<String, String> copies,
            Map<String, String> losses,
            ServiceReports.Facts services) {
        public SlotHold hold() {
            return held.hold();
        }
    }

    /// @param transport how sockets are watched: `io_uring`, `epoll` or `nio`
    /// @param runId 40 hexadecimal digits, different at each start
    /// @param executable absolute path of the program
    /// @param configFile absolute path, or empty
    /// @param addresses on which it listens for clients, as `bind` names them
    /// @param tlsPort 0 for none, as for `port`
    /// @param unixSocket its path, or empty
    /// @param shutdownMs how long a shutdown that is under way may still wait; null without one
    record Server(
            String redisVersion,
            boolean cluster,
            String os,
            int archBits,
            String transport,
            long processId,
            boolean supervised,
            String runId,
            int port,
            long unixMs,
            long startMs,
            int hz,
            int configuredHz,
            int lruClock,
            String executable,
            String configFile,
            List<String> addresses,
            int tlsPort,
            String unixSocket,
            @Nullable Long shutdownMs,
            String availabilityZone) {}

    /// @param inputBytesMax size of the largest query buffer of any client
    /// @param outputBytesMax how many bytes are waiting to be sent to the client that has the most of them
    record Clients(
            int connected,
            int clusterConnections,
            int max,
            long inputBytesMax,
            long outputBytesMax,
            int blocked,
            int waitingForMemory,
            long roomBytes,
            int tracking,
            int subscribed,
            int withTimeout,
            int onPrimaryPort,
            int onReplicaPort,
            int onSentinelPort,
            Awaited awaited) {}

    /// Keys that clients wait for or watch. Each counts once.
    ///
    /// @param watching how many clients watch keys
    /// @param blockingUnlessDeleted those of `blocking` whose deletion ends a wait too
    record Awaited(int watching, int watched, int blocking, int blockingUnlessDeleted) {}

    /// Sizes are in bytes.
    ///
    /// @param used data, its index, the log and the clients' buffers
    /// @param resident the process's resident set, including the JVM
    /// @param overhead the part of `used` that is not data
    /// @param startup `used` when the node had started
    /// @param allocated live blocks of the data set, including the bytes by which their sizes are rounded up
    /// @param allocatorResident what the data set's allocator has taken from the system
    /// @param notCounted the part of `used` that does not count towards `max`: the log of lagging replicas, data that only a snapshot needs, and borrowed buffers
    /// @param pendingEntries entries that were dropped and are still being freed in the background
    /// @param freedEntries large values and tables that were freed in the background
    /// @param defragPercent CPU time that defragmenting may take now, 0 when it does not run
    record Memory(
            long used,
            long peak,
            long resident,
            long overhead,
            long startup,
            long allocated,
            long allocatorResident,
            long system,
            long limit,
            long max,
            String policy,
            long log,
            long replicaClients,
            long normalClients,
            long notCounted,
            long pendingEntries,
            long freedEntries,
            int defragPercent,
            Scripts scripts) {
        /// Each size of block has a slab that is only partly used. That is no fragmentation, but it is many times a tiny data set. So
        /// waste is measured against at least this much data.
        private static final long MEASURED_BYTES_MIN = 32 << 20;

        /// {@return how many times as much memory the allocator takes as the data needs}
        public double allocatorFragmentation() {
            return 1
                    + (double) (allocatorResident - allocated)
                            / Math.max(allocated, MEASURED_BYTES_MIN);
        }

        /// {@return how many times as much memory the process takes as it needs}
        ///
        /// Redis divides the resident memory by the used memory, which there includes what the program itself takes. Here it does not,
        /// and would make a small data set look badly fragmented. So it is added.
        public double fragmentation() {
            return needed() == 0 ? 0 : (double) resident / needed();
        }

        /// {@return how many bytes the process takes but does not need}
        public long fragmentationBytes() {
            return resident - needed();
        }

        private long needed() {
            long outsideAllocator = used - allocated;
            return used + Math.max(0, resident - allocatorResident - outsideAllocator);
        }
    }

    /// @param scripts how many scripts of EVAL and SCRIPT LOAD are known
    record Scripts(
            int scripts, long scriptBytes, int functions, int libraries, long libraryBytes) {}

    /// @param loading null when no data set is being loaded
    record Persistence(Rdb rdb, @Nullable Loading loading, Files files) {}

    /// @param checks completed background checks of the node's files
    /// @param damaged how often a file was found damaged, at startup or by such a check
    /// @param awaitingRepair whether the node has started without data because of that, and waits for a full sync
    /// @param failedWrites commands of the append-only file that have failed at its load
    record Files(
            long checks,
            long damaged,
            boolean awaitingRepair,
            long failedWrites,
            SetAside setAside) {}

    /// @param lastProblem why the last attempt to set data aside has failed, or null
    record SetAside(boolean inProgress, @Nullable String lastProblem, List<SetAsideCopy> copies) {
        public static final SetAside NONE = new SetAside(false, null, List.of());

        public long bytes() {
            return copies.stream().mapToLong(SetAsideCopy::bytes).sum();
        }
    }

    /// The append-only file. Times are in seconds, -1 for none.
    ///
    /// @param bytes size of all its files
    /// @param baseBytes the size from which their growth is measured
    /// @param waitingBytes how many bytes are waiting to be written
    /// @param syncing whether a sync is under way
    /// @param delayed how often writes had to wait too long for the disk
    record Aof(
            boolean on,
            boolean rewriting,
            boolean scheduled,
            long lastRewriteSeconds,
            long currentRewriteSeconds,
            boolean lastRewriteOk,
            long rewrites,
            long failures,
            boolean lastWriteOk,
            long bytes,
            long baseBytes,
            long waitingBytes,
            boolean syncing,
            long delayed) {}

    /// Snapshots to a file. Times are in seconds, -1 for none.
    ///
    /// @param changes writes since the last successful save
    /// @param lastSaveMs when that save was made, or when the node was started, Unix time in milliseconds
    /// @param saving whether a save is under way
    /// @param keysTotal keys in the snapshot that is being made, otherwise 0
    /// @param keysExpired keys that the last load left out because they had expired
    record Rdb(
            long changes,
            long lastSaveMs,
            boolean saving,
            boolean lastOk,
            long lastSaveSeconds,
            long currentSaveSeconds,
            long saves,
            long keysProcessed,
            long keysTotal,
            long keysExpired,
            long keysLoaded) {}

    /// A load that is under way.
    ///
    /// @param startMs Unix time in milliseconds
    /// @param usedMemoryThen how many bytes of memory the node that wrote the file used, as the file says
    record Loading(
            long startMs, long unixMs, long totalBytes, long loadedBytes, long usedMemoryThen) {}

    record Stats(
            int migrateConnections,
            long connections,
            long commands,
            double commandsPerSecond,
            Traffic clients,
            Traffic replication,
            long rejectedConnections,
            long fullSyncs,
            long partialSyncs,
            long refusedPartialSyncs,
            long expiredKeys,
            int replicaKeysTracked,
            long expiredFields,
            Eviction eviction,
            Defrag defrag,
            long hits,
            long misses,
            Subscriptions subscriptions,
            Tracked tracked,
            long unexpectedErrorReplies,
            long errorReplies,
            long reads,
            long writes,
            long inputOverruns,
            long outputOverruns,
            long crossSlotCommands,
            long internalErrors,
            Denied denied,
            long auditRecordsDropped,
            Loop loop) {}

    /// How often access was denied, by what it was denied for.
    record Denied(long logins, long commands, long keys, long channels, long databases) {}

    /// Bytes since the node was started, and bytes per second now.
    record Traffic(long received, long sent, double receivedPerSecond, double sentPerSecond) {}

    /// How busy the node's loop is. Times are in microseconds.
    ///
    /// @param turns how often it has polled its sockets
    /// @param commandUs the part of `busyUs` in which commands ran
    /// @param turnUs how long a turn takes at present, without waiting
    record Loop(long turns, long busyUs, long commandUs, long turnsPerSecond, long turnUs) {}

    /// What is remembered for clients that use CLIENT TRACKING.
    ///
    /// @param items each key counts once for each client that has read it
    record Tracked(int keys, long items, int prefixes) {}

    /// How many different channels and patterns clients have subscribed to.
    record Subscriptions(int channels, int patterns, int shardChannels) {}

    /// @param exceededMs how long the memory in use was above the limit, in total
    /// @param exceededNowMs how long it has been above the limit this time, 0 when it is not
    record Eviction(long keys, long clients, long scripts, long exceededMs, long exceededNowMs) {}

    /// @param hits blocks that were moved
    /// @param misses blocks that were looked at and left in place
    /// @param keyHits keys that had something moved
    /// @param keyMisses keys that had nothing moved
    /// @param totalMs how long defragmenting has run in total
    /// @param currentMs how long the current pass has been running
    record Defrag(
            long hits, long misses, long keyHits, long keyMisses, long totalMs, long currentMs) {}

    /// Seconds of CPU time.
    record Cpu(double system, double user, double loopSystem, double loopUser) {}

    /// @param name as in COMMAND; subcommands are `container|subcommand`
    /// @param histogram how long calls took, or null when none was timed
    record CommandCalls(
            String name,
            long calls,
            long microseconds,
            long rejected,
            long failed,
            @Nullable LatencyHistogram histogram) {}

    record Keys(
            int database, long keys, long expiring, long averageTtlMs, long hashesWithFieldTtls) {}
}
