// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.function.Consumer;

/// A client that waits for the beginning or the end of a save.
///
/// Thread: owned by the node's loop.
final class SaveWait implements ClientWait, Consumer<Boolean> {
    private static final RespError FAILED = RespError.of("ERR");

    private final Client client;
    private final boolean okAnyway;
    private boolean cancelled;

    /// @param okAnyway whether the reply is OK even when nothing was saved
    SaveWait(Client client, boolean okAnyway) {
        this.client = client;
        this.okAnyway = okAnyway;
    }

    @Override
    public Kind kind() {
        return Kind.COMMAND;
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    @Override
    public void accept(Boolean saved) {
        end(saved || okAnyway ? ReplyWriter::ok : reply -> reply.error(FAILED));
    }

    void end(Consumer<ReplyWriter> writer) {
        if (!cancelled) {
            client.link().endWait(writer);
        }
    }
}
