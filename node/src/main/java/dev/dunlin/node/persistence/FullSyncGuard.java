// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import static dev.dunlin.base.cluster.SetAsideCopy.REPLACED;

import dev.dunlin.node.config.Settings;
import dev.dunlin.node.persistence.aof.FileKeeper;
import dev.dunlin.node.persistence.api.AppendOnly.Done;
import dev.dunlin.node.replication.sync.SyncLossRules.Loss;
import dev.dunlin.store.keyspace.Keyspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Sets aside what a full sync would destroy, if no other node may have it (ADR 68). An ordinary full sync sets nothing aside.
///
/// Thread: owned by the node's loop.
public record FullSyncGuard(
        Settings settings,
        Keyspace keyspace,
        FileHealth health,
        SetAside setAside,
        SetAsideFiles files,
        SetAside.Host host) {

    /// @param received the primary's data set
    /// @param onDone gets null when it may be loaded; may be called at once
    public void before(Path received, Loss loss, Done onDone) {
        ClaimedKeys claimed = setAside.claimedKeys();
        if (!claimed.slots().isEmpty()) {
            claimed.save(problem -> {
                if (problem == null) {
                    before(received, loss, onDone);
                } else {
                    onDone.accept(problem);
                }
            });
        } else if (health.damage() != null) {
            keepDamagedDump(onDone);
        } else if (setAside.mustSaveLostData()) {
            setAside.saveLostData(onDone);
        } else if (loss == Loss.COMMITTED_WRITES) {
            setAside.save(REPLACED, onDone);
        } else if (loss == Loss.NONE || host.keepsAcknowledgedWrites()) {
            setAside.awaitCopy(onDone);
        } else if (loss == Loss.PRIMARY_WENT_BACK
                || host.hasFilesOfAnotherShard()
                || (loss == Loss.LAST_WRITES && !host.hasOwnWrites())) {
            // An ordinary failover promotes the replica with most data, so only the old primary is
            // ahead.
            setAside.save(REPLACED, onDone);
        } else {
            keepIfMostKeysWouldGo(received, onDone);
        }
    }

    /// The received file takes its name. A damaged append-only file is set aside when the next one begins.
    private void keepDamagedDump(Done onDone) {
        Path dump = DumpSaver.dumpFile(settings);
        files.run(
                store -> {
                    if (Files.exists(dump) && DumpVerifier.isDamaged(dump)) {
                        store.link(FileKeeper.DAMAGED, List.of(dump), null);
                    }
                    return () -> setAside.awaitCopy(onDone);
                },
                onDone::accept);
    }

    /// An ordinary failover loses only the last writes.
    private void keepIfMostKeysWouldGo(Path received, Done onDone) {
        long keys = 0;
        for (int number = 0; number < keyspace.databases(); number++) {
            keys += keyspace.database(number).size();
        }
        long half = Math.ceilDiv(keys, 2);
        files.run(
                _ ->
                        DataSetCheck.hasKeys(received, half)
                                ? () -> setAside.awaitCopy(onDone)
                                : () -> setAside.save(REPLACED, onDone),
                onDone::accept);
    }
}
