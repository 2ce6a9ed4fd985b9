// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.replication.ReplicationLog;

/// Appends effects of commands to the replication log.
///
/// Thread: owned by the node's loop.
public final class LogWriter implements WriteLog {
    private final ReplicationLog log;
    private boolean muted;

    public LogWriter(ReplicationLog log) {
        this.log = log;
    }

    /// Turns logging off and on again. It is off while commands from an append-only
    /// file run, because they have been logged before.
    public void mute(boolean on) {
        muted = on;
    }

    @Override
    public boolean isActive() {
        // A replica's log holds its primary's bytes and nothing of its own.
        return log.active() && !log.following() && !muted;
    }

    @Override
    public void append(int database, Args args) {
        log.startCommand(database, args.count());
        for (int i = 0; i < args.count(); i++) {
            log.bulk(args.address(i), args.bytes(i));
        }
    }

    @Override
    public void appendMessage(Args args) {
        log.startControl(args.count());
        for (int i = 0; i < args.count(); i++) {
            log.bulk(args.address(i), args.bytes(i));
        }
        log.endControl();
    }

    @Override
    public void append(int database, byte[][] command) {
        log.propagate(database, command);
    }

    @Override
    public void beginUnit(int database) {
        log.beginUnit(database);
    }

    @Override
    public void endUnit() {
        log.endUnit();
    }

    @Override
    public long offset() {
        return log.offset();
    }
}
