// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.node.command.services.NodeServices;

/// Who is to get the writes of a script, as `redis.set_repl` says.
///
/// Replicas and the append-only file read one log, so a write goes to both or to neither. A gap in only one of them would not survive a
/// restart: the primary would load other data than its replicas have at the same offset, and a partial sync would not notice.
enum ReplicationTargets {
    NONE(0),
    AOF(1),
    REPLICA(2),
    ALL(3);

    /// The value of `redis.REPL_NONE` and the others.
    final int flags;

    ReplicationTargets(int flags) {
        this.flags = flags;
    }

    /// {@return whether a write goes into the log} In lossless mode each one does, because any write that was acknowledged must survive a
    /// failover.
    boolean needsLog(NodeServices services) {
        return switch (this) {
                    case NONE -> false;
                    case AOF -> services.appendOnly().isOn();
                    // The backlog also serves a replica that is disconnected now.
                    case REPLICA -> services.replication().log().backlogActive();
                    case ALL -> true;
                }
                || services.inSync().isLossless();
    }
}
