// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.node.replication.log.SnapshotCut;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What replication needs from the node it belongs to.
///
/// Thread: all methods are called on the node's loop, and must not block it.
public interface ReplicationHost extends SpillHost {
    /// Handles an unexpected exception.
    ///
    /// @return whether the node shuts down because of it
    default boolean endsNode(Throwable cause) {
        return false;
    }

    // As a primary, or as a replica with replicas of its own.

    /// {@return whether a snapshot may start now} Cleaning up after an abandoned snapshot may take a moment. The caller waits
    /// meanwhile, and asks again at each tick.
    default boolean mayOpenSnapshot() {
        return true;
    }

    /// Opens a snapshot of the data as it is at this moment. Only allowed when [#mayOpenSnapshot]. `cut.offset()` is the
    /// current offset of the log.
    SnapshotSource openSnapshot(SnapshotCut cut);

    /// Same as [#openSnapshot(SnapshotCut)], but in the format that the replicas understand best.
    default SnapshotSource openSnapshot(SnapshotCut cut, DataFormat format) {
        return openSnapshot(cut);
    }

    /// {@return the format in which a replica gets all of the data as it is now, or empty when it reads none that has everything}
    default Optional<DataFormat> formatFor(ReplicaOptions replica) {
        return Optional.of(replica.format());
    }

    /// {@return whether only [DataFormat#REDIS_8_8] can hold the data}
    default boolean hasRedis88Data() {
        return false;
    }

    // As a replica.

    /// Executes one command of the primary's stream with the rights of the primary: exempt from read-only, ACL, maxmemory and
    /// size limits, and with expired keys still visible. There is no reply, not even for errors.
    ///
    /// @return why the command has failed, or null
    @Nullable String apply(int db, ReplicatedCommand command);

    /// May prefetch what the first commands in these bytes of the stream need.
    ///
    /// @return how many of the bytes it has looked at
    default int lookAhead(int db, long address, int bytes) {
        return bytes;
    }

    /// {@return how many databases the node has}
    int databases();

    /// {@return whether the node has any key}
    boolean hasKeys();

    /// The commands applied until [#transactionEnded()] are one transaction. They are applied in the same turn of the loop, so
    /// that no client sees half of it.
    default void transactionStarted() {}

    /// See [#transactionStarted()].
    default void transactionEnded() {}

    /// {@return whether data that may be the last copy is set aside before a full sync} A cache gives it up.
    default boolean keepsReplacedData() {
        return false;
    }

    /// {@return whether the new primary has every acknowledged write after a failover}
    default boolean keepsAcknowledgedWrites() {
        return false;
    }

    /// {@return the end of the last write that this node knows to be committed in lossless mode, or 0}
    default long committedOffset() {
        return 0;
    }

    /// The primary is about to send its data set, for which [#check] is called next.
    default void fullSyncOffered(SyncLossRules.Loss loss) {}

    /// Checks that a complete file can be loaded, while the node keeps its data. The host sets that data aside if it must.
    ///
    /// @param onDone called on the loop, with the reason why it cannot be loaded, or empty
    default void check(Path rdb, Consumer<Optional<String>> onDone) {
        onDone.accept(Optional.empty());
    }

    /// Empties the keyspace and loads a data set from a complete file, in slices on the loop. Until `onDone` is called, clients
    /// get `-LOADING`. The host may move the file (to `dbfilename`); otherwise it is deleted afterwards.
    void load(Path rdb, Consumer<LoadResult> onDone);

    /// Stops the current load; its `onDone` is not called any more. The keyspace is empty afterwards.
    void cancelLoad();

    /// How a load ended.
    sealed interface LoadResult {
        /// The data set was loaded.
        ///
        /// @param streamDb `repl-stream-db` of the file, 0 when it has none
        record Loaded(int streamDb) implements LoadResult {}

        /// The keyspace is empty or contains only part of the data, so the next sync must be a full one.
        record Failed(String reason) implements LoadResult {}
    }

    /// {@return offset up to which our append-only file is on disk (FACK), or -1 when there is none}
    default long fsyncedOffset() {
        return -1;
    }

    /// {@return what lossless mode demands}
    default InSyncPolicy inSync() {
        return InSyncPolicy.ASYNC;
    }

    // Notifications.

    /// The node has become a primary or a replica. A replica must unblock the clients that wait for something only a
    /// primary can do, with an error.
    default void roleChanged(boolean primary) {}

    /// A replica has asked for a sync.
    default void replicaAttached() {}

    /// The replication id has become `ReplicationId.DIVERGED`. The append-only file must record that.
    default void diverged() {}

    /// The node follows this primary from now on, or none.
    default void primaryChanged(Optional<PrimaryAddress> primary) {}

    /// Pauses writes while the role is being handed over, or resumes them.
    default void pauseWrites(boolean paused) {}

    /// The link to the primary entered another state.
    default void linkChanged(LinkState state) {}
}
