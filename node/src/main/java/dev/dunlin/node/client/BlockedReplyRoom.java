// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;

/// The room for the reply to a blocked write, such as BLPOP, whose key has got an element. Such a client stays blocked on its key while
/// there is no room, so it has no place in the queue of [BackPressure].
///
/// Thread: owned by the node's loop.
final class BlockedReplyRoom implements ReplyWriter.Room {
    private final ClientMemory memory;
    private final BackPressure pressure;
    private final ReplyWriter.NoRoom noRoom = new ReplyWriter.NoRoom();

    BlockedReplyRoom(ClientMemory memory, BackPressure pressure) {
        this.memory = memory;
        this.pressure = pressure;
    }

    @Override
    public void require(long takenBytes, long moreBytes, long ownBytes) {
        if (admits(memory.pressure(takenBytes, moreBytes), ownBytes)) {
            return;
        }
        long bytesMax = memory.replyBytesMax();
        if (ownBytes > bytesMax) {
            throw new CommandException(RespError.replyTooLong(bytesMax));
        }
        throw noRoom;
    }

    @Override
    public boolean admits(long bytes) {
        long wantedBytes = PressureRules.afterFailedTry(bytes);
        return admits(memory.pressure(0, wantedBytes), wantedBytes);
    }

    private static boolean admits(PressureRules rules, long bytes) {
        return rules.admits(rules.demand(bytes, 0, 0), bytes, false);
    }

    @Override
    public boolean lends(long takenBytes, long moreBytes) {
        return pressure.lends(takenBytes, moreBytes);
    }

    @Override
    public boolean isShort() {
        return pressure.isShort();
    }
}
