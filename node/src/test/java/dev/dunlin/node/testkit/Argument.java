// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.docs.CommandDocs;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// An argument of a command, as COMMAND DOCS describes it.
///
/// @param type such as `key`, `integer`, `oneof` or `block`
/// @param token the word before the value, or empty
/// @param parts the choices of a `oneof`, or the members of a `block`
public record Argument(
        String name, String type, String token, List<String> flags, List<Argument> parts) {

    /// The documentation of one command.
    public record Syntax(String group, List<Argument> arguments) {}

    public boolean isOptional() {
        return flags.contains("optional");
    }

    public boolean repeats() {
        return flags.contains("multiple");
    }

    /// {@return whether each repetition has the token}
    public boolean repeatsToken() {
        return flags.contains("multiple_token");
    }

    /// {@return the syntax of each documented command, by its name in the command table}
    public static Map<String, Syntax> documented() {
        Map<String, Syntax> commands = new HashMap<>();
        try (InputStream in =
                requireNonNull(CommandDocs.class.getResourceAsStream("command-docs.txt"))) {
            Iterator<String> lines = new String(in.readAllBytes(), UTF_8).lines().iterator();
            String name = "";
            while (lines.hasNext()) {
                String line = lines.next();
                if (line.startsWith("=")) {
                    name = line.substring(1);
                } else if (line.startsWith("%")) {
                    Tree command = Tree.read(line, lines);
                    commands.put(
                            name, new Syntax(command.field("group").text, command.arguments()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return commands;
    }

    /// An element of the documentation: a text, or a list or map of further elements.
    private record Tree(String text, List<Tree> children) {
        static Tree read(String line, Iterator<String> lines) {
            List<Tree> children = new ArrayList<>();
            if ("%*~".indexOf(line.charAt(0)) >= 0) {
                int count = Integer.parseInt(line.substring(1)) * (line.charAt(0) == '%' ? 2 : 1);
                for (int i = 0; i < count; i++) {
                    children.add(read(lines.next(), lines));
                }
            }
            return new Tree(line.substring(1), children);
        }

        Tree field(String name) {
            for (int i = 0; i < children.size(); i += 2) {
                if (children.get(i).text.equals(name)) {
                    return children.get(i + 1);
                }
            }
            return new Tree("", List.of());
        }

        List<Argument> arguments() {
            return field("arguments").children.stream().map(Tree::argument).toList();
        }

        private Argument argument() {
            return new Argument(
                    field("name").text,
                    field("type").text,
                    field("token").text,
                    field("flags").children.stream().map(Tree::text).toList(),
                    arguments());
        }
    }
}
