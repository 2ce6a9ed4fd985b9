// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.node.persistence.api.PersistenceFacts;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the node knows about damage to its files, and about the copies that it has set aside.
///
/// Thread: owned by the node's loop.
public final class FileHealth {
    /// Also read by the thread that joins the cluster.
    private volatile @Nullable String damage;

    private long checks;
    private long findings;
    private long failedWrites;
    private Supplier<PersistenceFacts.SetAside> setAside = () -> PersistenceFacts.SetAside.NONE;

    /// The files could not be loaded. The node goes on without data, and leaves them as they are until [#repaired].
    void awaitRepair(String reason) {
        damage = reason;
        findings++;
    }

    /// The data set of the primary was loaded, or a recovery has set the damaged files aside.
    public void repaired() {
        damage = null;
        failedWrites = 0;
    }

    /// So many writes of the append-only file are missing from the data. 0 once the operator has accepted that.
    void failedWrites(long count) {
        failedWrites = count;
    }

    /// {@return what is wrong with the files while the node waits for a full sync, or else null}
    public @Nullable String damage() {
        return damage;
    }

    /// A background check has found damage.
    void found() {
        findings++;
    }

    /// A background check has ended.
    void checked() {
        checks++;
    }

    void setAside(Supplier<PersistenceFacts.SetAside> facts) {
        setAside = facts;
    }

    PersistenceFacts.Files facts() {
        return new PersistenceFacts.Files(
                checks, findings, damage != null, failedWrites, setAside.get());
    }
}
