// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stats;

import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.resp.RespError;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// Counters that INFO shows under `stats`; plain fields, because they are incremented on the hot
/// path.
///
/// Thread: owned by the node's loop.
public final class KeyspaceStats {
    private static final long NANOS_PER_MILLI = 1_000_000;

    public long keyspaceHits;
    public long keyspaceMisses;
    public long expiredKeys;
    public long expiredFields;
    public long evictedKeys;
    public long evictedClients;

    /// How many clients wait for memory, as of the last tick. Not a counter, so it is never reset.
    public int clientsWaitingForMemory;

    /// What all clients may take together, as of the last tick.
    public long clientRoomBytes;

    /// The memory limit of the process; 0 if it is unknown.
    public long memoryLimitBytes;

    /// The largest `maxmemory` that fits that limit.
    public long maxMemoryFittingBytes;

    /// What the data may take by the memory that was really free at the last tick, if `maxmemory` does not fit.
    public long dataCeilingBytes = Long.MAX_VALUE;

    /// Whether the memory of clients is borrowed, and so does not count towards `maxmemory`.
    public boolean clientsBorrow;

    /// How long memory use was above `maxmemory`, without the current period.
    public long evictionExceededNs;

    /// When memory use rose above `maxmemory`, by the monotonic clock; 0 when it is not above it.
    public long evictionExceededSinceNs;

    public long defragHits;
    public long defragMisses;
    public long defragKeyHits;
    public long defragKeyMisses;
    public long defragNs;

    /// When the current defragmentation started, by the monotonic clock; 0 when none is running.
    public long defragSinceNs;

    /// Share of CPU time that defragmentation may take now, in percent; 0 when it does not run.
    public int defragPercent;

    /// Scripts that the node knows, and the bytes of their texts.
    public int scripts;

    public long scriptBytes;
    public long evictedScripts;

    /// Functions of all libraries that have been used since the last change to them.
    public int functions;

    public long commandsProcessed;

    /// Commands, scripts and transactions that have used keys of several slots in a cluster with one shard.
    public long crossSlotCommands;

    /// Requests with an id that were answered from their receipts.
    public long repeatedRequests;

    public long connectionsReceived;
    public long connectionsRejected;
    public long bytesReceived;
    public long bytesSent;
    public long errorReplies;

    /// Commands of the primary's stream or of the append-only file that have failed here.
    public long unexpectedErrorReplies;

    /// Commands of clients that have failed because of a bug, before they changed anything.
    public long internalErrors;

    public final LeaseWaits leaseWaits = new LeaseWaits();

    public long reads;
    public long writes;

    /// Clients that were disconnected because too many bytes of a request, or of replies, were waiting.
    public long inputOverruns;

    public long outputOverruns;

    /// Scripts can make up any error, so after this many different ones they are no longer counted
    /// separately, as in Redis since 7.4.
    private static final int ERRORS_MAX = 128;

    private static final String TOO_MANY_ERRORS = "ERRORSTATS_DISABLED";

    /// Number of error replies, by the first word of the error.
    private final Map<String, Long> errors = new TreeMap<>();

    /// Counts an error reply.
    public void countError(RespError error) {
        errorReplies++;
        if (errors.containsKey(TOO_MANY_ERRORS)) {
            return;
        }
        errors.merge(error.prefix(), 1L, Long::sum);
        if (errors.size() > ERRORS_MAX) {
            errors.clear();
            errors.put(TOO_MANY_ERRORS, 1L);
        }
    }

    /// Called when memory use is not above `maxmemory` any more.
    public void evictionSettled(long nowNs) {
        if (evictionExceededSinceNs != 0) {
            evictionExceededNs += nowNs - evictionExceededSinceNs;
            evictionExceededSinceNs = 0;
        }
    }

    /// {@return the number of error replies, by the first word of the error}
    public Map<String, Long> errors() {
        return Collections.unmodifiableMap(errors);
    }

    /// Sets the counters to zero, for CONFIG RESETSTAT.
    public void reset() {
        keyspaceHits = 0;
        keyspaceMisses = 0;
        expiredKeys = 0;
        expiredFields = 0;
        evictedKeys = 0;
        evictedClients = 0;
        evictedScripts = 0;
        evictionExceededNs = 0;
        evictionExceededSinceNs = 0;
        defragHits = 0;
        defragMisses = 0;
        defragKeyHits = 0;
        defragKeyMisses = 0;
        defragNs = 0;
        defragSinceNs = 0;
        commandsProcessed = 0;
        crossSlotCommands = 0;
        repeatedRequests = 0;
        connectionsReceived = 0;
        connectionsRejected = 0;
        bytesReceived = 0;
        bytesSent = 0;
        errorReplies = 0;
        unexpectedErrorReplies = 0;
        internalErrors = 0;
        leaseWaits.reset();
        reads = 0;
        writes = 0;
        inputOverruns = 0;
        outputOverruns = 0;
        errors.clear();
    }

    public void writeEvictionInfo(InfoText text) {
        long currentMs = millisSince(evictionExceededSinceNs);
        text.field("evicted_keys", evictedKeys)
                .field("evicted_clients", evictedClients)
                .field("evicted_scripts", evictedScripts)
                .field(
                        "total_eviction_exceeded_time",
                        evictionExceededNs / NANOS_PER_MILLI + currentMs)
                .field("current_eviction_exceeded_time", currentMs);
    }

    /// Hits are blocks that were moved, and keys that had such a block. Misses were looked at and left in place.
    public void writeDefragInfo(InfoText text) {
        long currentMs = millisSince(defragSinceNs);
        text.field("active_defrag_hits", defragHits)
                .field("active_defrag_misses", defragMisses)
                .field("active_defrag_key_hits", defragKeyHits)
                .field("active_defrag_key_misses", defragKeyMisses)
                .field("total_active_defrag_time", defragNs / NANOS_PER_MILLI + currentMs)
                .field("current_active_defrag_time", currentMs);
    }

    private static long millisSince(long startNs) {
        return startNs == 0 ? 0 : (System.nanoTime() - startNs) / NANOS_PER_MILLI;
    }
}
