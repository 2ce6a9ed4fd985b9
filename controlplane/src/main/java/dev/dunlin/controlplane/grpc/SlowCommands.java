// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.load.OwnCommands;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.v1.ListSlowCommandsResponse;
import dev.dunlin.controlplane.v1.SlowCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Merges the slow logs of all nodes.
///
/// Thread: any; it asks the nodes and blocks.
record SlowCommands(NodeClient client, Round round) {
    private static final int COMMANDS_MAX = 200;
    private static final int PROBLEMS_MAX = 10;
    private static final int PER_NODE_MAX = 128;

    /// An entry has up to 4 KB of arguments, so a large cluster gets fewer from each node.
    private static final int ENTRIES_MAX = 4000;

    private static final int TEXT_CHARS_MAX = 256;

    ListSlowCommandsResponse read(List<HostPort> nodes, boolean withArguments) {
        int perNode = Math.clamp(ENTRIES_MAX / Math.max(1, nodes.size()), 1, PER_NODE_MAX);
        var answers = round.ask(nodes, node -> read(node, perNode, withArguments)).values();
        return ListSlowCommandsResponse.newBuilder()
                .addAllCommands(
                        slowest(
                                answers.stream()
                                        .flatMap(answer -> answer.getCommandsList().stream())
                                        .toList()))
                .addAllProblems(
                        answers.stream()
                                .flatMap(answer -> answer.getProblemsList().stream())
                                .limit(PROBLEMS_MAX)
                                .toList())
                .build();
    }

    /// Monitoring's commands get only the room that the others leave.
    static List<SlowCommand> slowest(List<SlowCommand> commands) {
        var slowestFirst =
                Comparator.comparingLong(SlowCommand::getDurationMicroseconds).reversed();
        return commands.stream()
                .sorted(
                        Comparator.comparing((SlowCommand slow) ->
                                        OwnCommands.contains(slow.getCommand()))
                                .thenComparing(slowestFirst))
                .limit(COMMANDS_MAX)
                .sorted(slowestFirst)
                .toList();
    }

    private ListSlowCommandsResponse read(HostPort node, int count, boolean withArguments) {
        var answer = ListSlowCommandsResponse.newBuilder();
        try {
            for (Reply entry : entries(node, Integer.toString(count))) {
                List<Reply> fields = entry.list();
                if (fields.size() >= 6 && !fields.get(3).list().isEmpty()) {
                    answer.addCommands(command(node, fields, withArguments));
                }
            }
        } catch (NodeException e) {
            answer.addProblems(e.text());
        }
        return answer.build();
    }

    private List<Reply> entries(HostPort node, String count) throws NodeException {
        try {
            return client.ask(node, "SLOWLOG", "GET", count, "WITHUSERS").list();
        } catch (NodeException refused) {
            if (refused.reason() != NodeException.Reason.OTHER) {
                throw refused;
            }
            // Redis and Valkey do not log the user.
            return client.ask(node, "SLOWLOG", "GET", count).list();
        }
    }

    private static SlowCommand command(HostPort node, List<Reply> fields, boolean withArguments) {
        List<Reply> words = fields.get(3).list();
        var command =
                SlowCommand.newBuilder()
                        .setAddress(node.toString())
                        .setTimeMs(TimeUnit.SECONDS.toMillis(fields.get(1).number()))
                        .setDurationMicroseconds(fields.get(2).number())
                        .setCommand(text(words.getFirst()).toUpperCase(Locale.ROOT))
                        .setClientAddress(text(fields.get(4)))
                        .setClientName(text(fields.get(5)));
        // In Redis, the seventh field is a number.
        if (fields.size() > 6 && fields.get(6) instanceof Reply.Text user) {
            command.setUser(ByteString.copyFrom(text(user), ISO_8859_1));
        }
        if (withArguments) {
            words.stream()
                    .skip(1)
                    .forEach(word ->
                            command.addArguments(ByteString.copyFrom(text(word), ISO_8859_1)));
        }
        return command.build();
    }

    private static String text(Reply reply) {
        return reply.string().substring(0, Math.min(reply.string().length(), TEXT_CHARS_MAX));
    }
}
