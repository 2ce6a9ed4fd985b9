// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.api;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.node.observe.InfoText;

/// INFO's section about persistence. Names and their order are those of Redis 7.0.
///
/// A node does not fork, so there is no copy-on-write memory to report. What a snapshot keeps is part of the used memory.
///
/// Thread: stateless.
public final class PersistenceInfo {
    private PersistenceInfo() {}

    public static void write(InfoText text, PersistenceFacts facts, PersistenceFacts.Aof aof) {
        PersistenceFacts.Rdb rdb = facts.rdb();
        text.field("loading", facts.loading() != null)
                .field("async_loading", 0)
                .field("current_cow_peak", 0)
                .field("current_cow_size", 0)
                .field("current_cow_size_age", 0)
                .field(
                        "current_fork_perc",
                        rdb.keysTotal() == 0 ? 0 : 100.0 * rdb.keysProcessed() / rdb.keysTotal(),
                        2)
                .field("current_save_keys_processed", rdb.keysProcessed())
                .field("current_save_keys_total", rdb.keysTotal())
                .field("rdb_changes_since_last_save", rdb.changes())
                .field("rdb_bgsave_in_progress", rdb.saving())
                .field("rdb_last_save_time", rdb.lastSaveMs() / 1000)
                .field("rdb_last_bgsave_status", rdb.lastOk() ? "ok" : "err")
                .field("rdb_last_bgsave_time_sec", rdb.lastSaveSeconds())
                .field("rdb_current_bgsave_time_sec", rdb.currentSaveSeconds())
                .field("rdb_saves", rdb.saves())
                .field("rdb_last_cow_size", 0)
                .field("rdb_last_load_keys_expired", rdb.keysExpired())
                .field("rdb_last_load_keys_loaded", rdb.keysLoaded());
        aof(text, aof);
        text.field("file_checks", facts.files().checks())
                .field("file_damages", facts.files().damaged())
                .field("file_awaiting_repair", facts.files().awaitingRepair())
                .field("file_failed_writes", facts.files().failedWrites());
        setAside(text, facts.files().setAside());
        PersistenceFacts.Loading loading = facts.loading();
        if (loading != null) {
            loading(text, loading);
        }
    }

    private static void setAside(InfoText text, PersistenceFacts.SetAside facts) {
        String problem = facts.lastProblem();
        text.field(SetAsideCopy.IN_PROGRESS, facts.inProgress())
                .field(SetAsideCopy.LAST_STATUS, problem == null ? "ok" : "err");
        if (problem != null) {
            text.field(SetAsideCopy.LAST_ERROR, problem.replaceAll("\\p{Cntrl}", " "));
        }
        for (int i = 0; i < facts.copies().size(); i++) {
            text.field(SetAsideCopy.FIELD_PREFIX + i, facts.copies().get(i).infoText());
        }
    }

    private static void aof(InfoText text, PersistenceFacts.Aof aof) {
        text.field("aof_enabled", aof.on())
                .field("aof_rewrite_in_progress", aof.rewriting())
                .field("aof_rewrite_scheduled", aof.scheduled())
                .field("aof_last_rewrite_time_sec", aof.lastRewriteSeconds())
                .field("aof_current_rewrite_time_sec", aof.currentRewriteSeconds())
                .field("aof_last_bgrewrite_status", aof.lastRewriteOk() ? "ok" : "err")
                .field("aof_rewrites", aof.rewrites())
                .field("aof_rewrites_consecutive_failures", aof.failures())
                .field("aof_last_write_status", aof.lastWriteOk() ? "ok" : "err")
                .field("aof_last_cow_size", 0)
                .field("module_fork_in_progress", 0)
                .field("module_fork_last_cow_size", 0);
        if (aof.on()) {
            text.field("aof_current_size", aof.bytes())
                    .field("aof_base_size", aof.baseBytes())
                    .field("aof_pending_rewrite", 0)
                    .field("aof_buffer_length", aof.waitingBytes())
                    .field("aof_pending_bio_fsync", aof.syncing())
                    .field("aof_delayed_fsync", aof.delayed());
        }
    }

    private static void loading(InfoText text, PersistenceFacts.Loading loading) {
        long seconds = (loading.unixMs() - loading.startMs()) / 1000;
        long leftBytes = Math.max(0, loading.totalBytes() - loading.loadedBytes());
        text.field("loading_start_time", loading.startMs() / 1000)
                .field("loading_total_bytes", loading.totalBytes())
                .field("loading_rdb_used_mem", loading.usedMemoryThen())
                .field("loading_loaded_bytes", loading.loadedBytes())
                .field(
                        "loading_loaded_perc",
                        loading.totalBytes() == 0
                                ? 0
                                : 100.0 * loading.loadedBytes() / loading.totalBytes(),
                        2)
                .field(
                        "loading_eta_seconds",
                        seconds == 0 ? 1 : seconds * leftBytes / (loading.loadedBytes() + 1));
    }
}
