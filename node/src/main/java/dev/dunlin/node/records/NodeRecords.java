// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.Flushes;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// What a node records about its data and the copies of it, for checks, recoveries and retention. Each record has its own state file.
///
/// Thread: owned by the node's loop.
public final class NodeRecords {
    private final StateFiles files;
    private final LastBackup lastBackup;
    private final KnownCopies knownCopies;
    private final RecentLoads recentLoads;
    private final ServiceReports serviceReports;
    private final DataTime dataTime;
    private final RestartLosses restartLosses;
    private final LastFlush lastFlush;

    /// Reads the files.
    public NodeRecords(Settings settings, StateFiles files, Flushes flushes, LongSupplier unixMs) {
        this.files = files;
        lastBackup = new LastBackup(settings, files);
        knownCopies = new KnownCopies(settings, files, unixMs);
        recentLoads = new RecentLoads(settings, files);
        serviceReports = new ServiceReports(settings, files, unixMs);
        dataTime = new DataTime(settings, files);
        restartLosses = new RestartLosses(settings, files, unixMs);
        lastFlush = new LastFlush(settings, files, flushes);
    }

    public LastBackup lastBackup() {
        return lastBackup;
    }

    public KnownCopies knownCopies() {
        return knownCopies;
    }

    public RecentLoads recentLoads() {
        return recentLoads;
    }

    public ServiceReports serviceReports() {
        return serviceReports;
    }

    public DataTime dataTime() {
        return dataTime;
    }

    public RestartLosses restartLosses() {
        return restartLosses;
    }

    /// Forgets what was true of the cluster that this node has left.
    public void forgetCluster() {
        lastBackup.forget();
        lastFlush.forget();
        knownCopies.forget();
        restartLosses.forget();
        serviceReports.forget();
        recentLoads.forget();
    }

    public void tick(long steadyMs) {
        lastFlush.tick();
        files.tick(steadyMs);
    }

    /// {@return completed when the last changes have been written or have failed, which is never if the disk hangs}
    public CompletableFuture<Boolean> close() {
        restartLosses.store();
        return files.close();
    }
}
