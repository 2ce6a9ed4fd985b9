// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import com.google.protobuf.ByteString;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.ReplyView;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.CallRequest;
import dev.dunlin.controlplane.v1.NodeReply;
import dev.dunlin.controlplane.v1.NodeRole;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl call`.
@Command(
        name = "call",
        description = {
            "Run one command on every node, and show each reply.",
            "It asks before a command that can change data, roles, users or settings.",
            "In a script, such a command needs --yes, except for CONFIG SET, ACL SETUSER and FUNCTION LOAD.",
            "Nothing is retried or undone. Put -- before the command if an argument begins with a dash."
        },
        footer = {
            "",
            "Exit status: 1 if a node replied with an error or did not answer.",
            "A replica's READONLY is no failure, unless you name only --replicas.",
            "",
            "With a control plane, it needs the role admin.",
            "",
            "Examples:",
            "  clusterctl call --primaries DBSIZE",
            "  clusterctl call --replicas BGSAVE",
            "  clusterctl call --stdin SCRIPT LOAD <script.lua",
            "  clusterctl call -- SLOWLOG GET -1",
            "  clusterctl call -o json CONFIG GET appendonly"
        })
final class CallCommand implements Callable<Integer> {
    /// The control plane accepts requests of 4 MiB.
    private static final int STDIN_CHARS_MAX = 1 << 20;

    private final Session session;

    @Parameters(arity = "1..*", paramLabel = "WORD", description = "The command and its arguments.")
    List<String> words = new ArrayList<>();

    @Option(names = "--primaries", description = "Only on primaries.")
    boolean primaries;

    @Option(names = "--replicas", description = "Only on replicas.")
    boolean replicas;

    @Option(
            names = "--stdin",
            description = "Read the last argument from standard input, as UTF-8 text.")
    boolean stdin;

    @Option(names = "--dry-run", description = "List the nodes and send nothing.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    @Mixin CommonOptions common = new CommonOptions();

    CallCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request = CallRequest.newBuilder().setDryRun(dryRun);
        words.forEach(word -> request.addWords(ByteString.copyFromUtf8(word)));
        if (stdin) {
            request.addWords(ByteString.copyFromUtf8(readStdin()));
        }
        if (primaries != replicas) {
            request.setRole(primaries ? NodeRole.NODE_ROLE_PRIMARY : NodeRole.NODE_ROLE_REPLICA);
        }
        try (Connection connection = session.connect(common)) {
            if (!dryRun && !yes) {
                approve(connection, request.build());
            }
            List<NodeReply> nodes =
                    connection.call(c -> c.nodes().call(request.build())).getNodesList();
            session.print(common.output, ReplyView.text(nodes), ReplyView.document(nodes));
            long failed =
                    nodes.stream()
                            .filter(node ->
                                    node.getReply().hasError() && !getsItFromItsPrimary(node))
                            .count();
            if (failed > 0) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the command failed on "
                                + failed
                                + " of "
                                + Words.count(nodes.size(), "node"),
                        failed < nodes.size() ? "it has run on the others" : "",
                        clusterctl("check"));
            }
            return ExitCode.OK.status();
        }
    }

    private void approve(Connection connection, CallRequest request) {
        // With --stdin the input has ended, so no answer could be read.
        boolean asks = session.terminal().interactive() && !stdin;
        if (!asks && HarmlessCommands.onlyConfigures(words)) {
            return;
        }
        CallRequest question =
                request.toBuilder()
                        .clearWords()
                        .addWords(ByteString.copyFromUtf8("COMMAND"))
                        .addWords(ByteString.copyFromUtf8("INFO"))
                        .addWords(request.getWords(0))
                        .build();
        List<NodeReply> nodes = connection.call(c -> c.nodes().call(question)).getNodesList();
        if (nodes.isEmpty()
                || nodes.stream()
                        .anyMatch(node -> HarmlessCommands.contains(words, node.getReply()))) {
            return;
        }
        if (!asks && nodes.stream().allMatch(node -> HarmlessCommands.isUnknown(node.getReply()))) {
            return;
        }
        // The arguments may be passwords.
        String risk =
                Words.printable(words.getFirst().toUpperCase(Locale.ROOT))
                        + " may change or delete something, and cannot be undone";
        String prompt = risk + ". Run it on " + Words.count(nodes.size(), "node") + "?";
        if (!asks || !session.terminal().confirm(ClusterLabel.of(connection), prompt)) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    asks ? "the command was not sent" : "confirmation is needed: " + risk,
                    "nothing was changed",
                    "the same with --yes");
        }
    }

    /// A write for all nodes reaches the replicas by replication.
    private boolean getsItFromItsPrimary(NodeReply node) {
        return primaries == replicas
                && node.getRole() == NodeRole.NODE_ROLE_REPLICA
                && node.getReply().getError().startsWith("READONLY");
    }

    private String readStdin() {
        var buffer = CharBuffer.allocate(STDIN_CHARS_MAX + 1);
        try {
            int read = 0;
            while (read >= 0 && buffer.hasRemaining()) {
                read = session.terminal().in().read(buffer);
            }
        } catch (IOException e) {
            throw CliException.usage(
                    "standard input cannot be read: " + e.getMessage(), clusterctl("call --help"));
        }
        if (!buffer.hasRemaining()) {
            throw CliException.usage(
                    "standard input has more than " + STDIN_CHARS_MAX + " characters",
                    "redis-cli -x, on each node");
        }
        String text = buffer.flip().toString();
        // The terminal's reader replaces bytes that are not UTF-8.
        if (text.indexOf('\uFFFD') >= 0) {
            throw CliException.usage(
                    "standard input is not UTF-8 text", "convert it with iconv -t UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
