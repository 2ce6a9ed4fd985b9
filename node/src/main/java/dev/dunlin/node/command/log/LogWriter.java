// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.replication.log.ReplicationLog;
import java.util.function.IntConsumer;

/// Appends effects of commands to the replication log.
///
/// Thread: owned by the node's loop.
public final class LogWriter implements WriteLog {
    private final ReplicationLog log;
    private boolean muted;
    private boolean inUnit;
    private IntConsumer beforeWrite = _ -> {};

    public LogWriter(ReplicationLog log) {
        this.log = log;
    }

    /// Sets what may log marks before each command or unit. It gets the database of the write.
    public void beforeWrite(IntConsumer marks) {
        beforeWrite = marks;
    }

    private void beginWrite(int database) {
        if (!inUnit) {
            beforeWrite.accept(database);
        }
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
        beginWrite(database);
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
        beginWrite(database);
        log.propagate(database, command);
    }

    @Override
    public void beginUnit(int database) {
        beginWrite(database);
        inUnit = true;
        log.beginUnit(database);
    }

    @Override
    public void endUnit() {
        inUnit = false;
        log.endUnit();
    }

    @Override
    public long offset() {
        return log.offset();
    }
}
