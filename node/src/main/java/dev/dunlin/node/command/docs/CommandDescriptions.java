// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.docs;

import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ConstantReply;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.HashMap;
import java.util.Map;

/// The encoded rows and documentation of a node's commands, because many clients ask for all of them whenever they connect. A command's
/// description never changes.
///
/// Thread: owned by the node's loop.
public final class CommandDescriptions {
    private final Map<Command, ConstantReply> rows = new HashMap<>();
    private final Map<Command, ConstantReply> docs = new HashMap<>();

    /// Same as [CommandRows#write].
    public void writeRow(ReplyWriter reply, Command command) {
        rows.computeIfAbsent(command, of -> new ConstantReply(to -> CommandRows.write(to, of)))
                .write(reply);
    }

    /// Same as [CommandDocs#write].
    public void writeDocs(ReplyWriter reply, Command command) {
        docs.computeIfAbsent(
                        command, of -> new ConstantReply(to -> CommandDocs.get().write(to, of)))
                .write(reply);
    }
}
