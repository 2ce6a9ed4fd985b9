// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.NodeReply;
import dev.dunlin.controlplane.v1.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The replies of many nodes to one command, for people and for programs.
public final class ReplyView {
    private static final String INDENT = "  ";

    private ReplyView() {}

    /// {@return a line for each node. A reply of several lines is indented below it}
    public static String text(List<NodeReply> nodes) {
        var text = new StringBuilder();
        for (NodeReply node : nodes) {
            List<String> lines = node.hasReply() ? lines(node.getReply()) : List.of();
            text.append(node.getAddress()).append(INDENT).append(Words.role(node.getRole()));
            String separator = lines.size() == 1 ? INDENT : "\n" + INDENT;
            lines.forEach(line -> text.append(separator).append(Words.printable(line)));
            text.append('\n');
        }
        return text.toString();
    }

    private static List<String> lines(Reply reply) {
        return switch (reply.getValueCase()) {
            case TEXT ->
                    reply.getText().isEmpty()
                            ? List.of("\"\"")
                            : reply.getText().toStringUtf8().lines().toList();
            case INTEGER -> List.of(Long.toString(reply.getInteger()));
            case ERROR -> List.of("(error) " + reply.getError());
            case VALUE_NOT_SET -> List.of("(nil)");
            case ARRAY -> lines(reply.getArray().getItemsList());
        };
    }

    private static List<String> lines(List<Reply> items) {
        var lines = new ArrayList<String>();
        for (int i = 0; i < items.size(); i++) {
            String prefix = (i + 1) + ") ";
            for (String line : lines(items.get(i))) {
                lines.add(prefix + line);
                prefix = " ".repeat(prefix.length());
            }
        }
        return lines.isEmpty() ? List.of("(empty array)") : lines;
    }

    public static Map<String, Object> document(List<NodeReply> nodes) {
        var items = new ArrayList<Map<String, Object>>();
        for (NodeReply node : nodes) {
            var item = new LinkedHashMap<String, Object>();
            item.put("address", node.getAddress());
            item.put("role", Words.role(node.getRole()));
            if (node.hasReply()) {
                item.put("reply", value(node.getReply()));
            }
            items.add(item);
        }
        return Document.list("ReplyList", items);
    }

    private static @Nullable Object value(Reply reply) {
        return switch (reply.getValueCase()) {
            case TEXT -> Document.bytes(reply.getText());
            case INTEGER -> reply.getInteger();
            case ERROR -> Map.of("error", reply.getError());
            case VALUE_NOT_SET -> null;
            case ARRAY -> reply.getArray().getItemsList().stream().map(ReplyView::value).toList();
        };
    }
}
