// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A node's replies to one pipeline.
///
/// @param atNs when they arrived
/// @param failure why there are none; null if there are
record Answers(
        HostPort node,
        long atNs,
        List<List<String>> commands,
        List<Reply> replies,
        @Nullable NodeException failure) {
    /// Asks the node, and blocks.
    static Answers ask(
            NodeClient client, HostPort node, List<List<String>> commands, LongSupplier clockNs) {
        try {
            List<Reply> replies = client.pipeline(node, 0, commands);
            return new Answers(node, clockNs.getAsLong(), commands, replies, null);
        } catch (NodeException e) {
            return new Answers(node, clockNs.getAsLong(), commands, List.of(), e);
        }
    }

    /// {@return the reply to one of the commands} An error reply is thrown.
    Reply to(List<String> command) throws NodeException {
        if (failure != null) {
            throw failure;
        }
        Reply reply = replies.get(commands.indexOf(command));
        if (reply instanceof Reply.Failed(String text)) {
            throw NodeException.replied(node, text);
        }
        return reply;
    }

    /// {@return false also if the command was not sent}
    boolean hasSucceeded(List<String> command) {
        return failure == null
                && commands.contains(command)
                && !(replies.get(commands.indexOf(command)) instanceof Reply.Failed);
    }
}
