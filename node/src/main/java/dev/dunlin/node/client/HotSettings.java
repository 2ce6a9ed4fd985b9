// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.config.BufferLimits;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;

/// The settings that every command depends on, as plain fields. They are read again after a change of any setting.
///
/// Why: looking up a setting takes a good part of the time of a GET, and each command would look up half a dozen.
///
/// Thread: owned by the node's loop.
public final class HotSettings {
    private final Settings settings;
    private int changesSeen = -1;

    private long bulkBytesMax;
    private long queryBufferBytesMax;
    private BufferLimits.Limit outputBuffer = new BufferLimits.Limit(0, 0, 0);
    private BufferLimits.Limit messageBuffer = new BufferLimits.Limit(0, 0, 0);

    private int replicasToWriteMin;
    private int replicasLagMaxSeconds;
    private boolean servesStaleData;
    private boolean replicaReadOnly;

    public HotSettings(Settings settings) {
        this.settings = settings;
        refresh();
    }

    /// Reads the settings if any has changed since the last time. To be called at the start of a batch, and before each command,
    /// because the previous one may have been CONFIG SET.
    public void refresh() {
        if (changesSeen != settings.changes()) {
            read();
        }
    }

    private void read() {
        changesSeen = settings.changes();
        bulkBytesMax = settings.get(Directives.MAX_BULK_BYTES);
        queryBufferBytesMax = settings.get(Directives.QUERY_BUFFER_BYTES_MAX);
        outputBuffer = settings.get(Directives.OUTPUT_BUFFER_LIMIT).normal();
        messageBuffer = settings.get(Directives.OUTPUT_BUFFER_LIMIT).pubsub();

        replicasToWriteMin = settings.get(Directives.MIN_REPLICAS_TO_WRITE);
        replicasLagMaxSeconds = settings.get(Directives.MIN_REPLICAS_MAX_LAG);
        servesStaleData = settings.get(Directives.REPLICA_SERVE_STALE_DATA);
        replicaReadOnly = settings.get(Directives.REPLICA_READ_ONLY);
    }

    /// {@return longest argument in bytes (`proto-max-bulk-len`)}
    long bulkBytesMax() {
        return bulkBytesMax;
    }

    /// {@return longest incomplete request in bytes (`client-query-buffer-limit`)}
    long queryBufferBytesMax() {
        return queryBufferBytesMax;
    }

    /// {@return how much may be waiting to be sent to a client (`client-output-buffer-limit normal`)}
    public BufferLimits.Limit outputBuffer() {
        return outputBuffer;
    }

    /// {@return the same for a client that has subscribed to something (`client-output-buffer-limit pubsub`)}
    BufferLimits.Limit messageBuffer() {
        return messageBuffer;
    }

    /// {@return whether ordinary clients or subscribers have a soft limit}
    public boolean hasSoftLimit() {
        return outputBuffer.softBytes() > 0 || messageBuffer.softBytes() > 0;
    }

    /// {@return `min-replicas-to-write`}
    public int replicasToWriteMin() {
        return replicasToWriteMin;
    }

    /// {@return `min-replicas-max-lag`}
    public int replicasLagMaxSeconds() {
        return replicasLagMaxSeconds;
    }

    /// {@return `replica-serve-stale-data`}
    public boolean servesStaleData() {
        return servesStaleData;
    }

    /// {@return `replica-read-only`}
    public boolean replicaReadOnly() {
        return replicaReadOnly;
    }
}
