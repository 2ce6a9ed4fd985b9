// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.function.Consumer;

/// A client that waits for work on the node's files.
///
/// Thread: owned by the node's loop.
public final class DiskWait implements ClientWait {
    private final Client client;
    private boolean cancelled;

    /// The caller blocks the client with it. [#end] or [#fail] must follow after the running command.
    public DiskWait(Client client) {
        this.client = client;
    }

    @Override
    public Kind kind() {
        return Kind.COMMAND;
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    /// {@return whether the client has gone}
    public boolean isCancelled() {
        return cancelled;
    }

    public void end(Consumer<ReplyWriter> reply) {
        if (!cancelled) {
            client.link().endWait(reply);
        }
    }

    public void fail(String problem) {
        end(reply -> reply.error(RespError.of("ERR " + problem.replaceAll("\\p{Cntrl}", " "))));
    }
}
