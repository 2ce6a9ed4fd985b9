// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.configuration.SharedSettings;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.topology.HostPort;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes a node's settings, users and function libraries with commands that Redis has too.
///
/// Thread: any.
record ConfigurationCommands(NodeConnections connections) {
    NodeConfiguration read(HostPort node) throws NodeException {
        var values = new TreeMap<ConfigItem, String>();
        var unreadable = EnumSet.noneOf(ConfigItem.Kind.class);
        for (ConfigItem.Kind kind : ConfigItem.Kind.values()) {
            try {
                Map<String, String> byName =
                        switch (kind) {
                            case SETTING -> settings(node);
                            case USER -> users(node);
                            case LIBRARY -> libraries(node);
                        };
                byName.forEach((name, value) -> values.put(new ConfigItem(kind, name), value));
            } catch (NodeException e) {
                if (e.isTransient()) {
                    throw e;
                }
                unreadable.add(kind);
            }
        }
        return new NodeConfiguration(values, unreadable);
    }

    private Map<String, String> settings(HostPort node) throws NodeException {
        var settings = new TreeMap<String, String>();
        // The values that are not shared may be passwords, so they are dropped at once.
        textFields(node, ask(node, CommandType.CONFIG, List.of("GET", "*")))
                .forEach((name, value) ->
                        settings.put(name, SharedSettings.isShared(name) ? value : ""));
        return settings;
    }

    private Map<String, String> users(HostPort node) throws NodeException {
        var users = new TreeMap<String, String>();
        for (Reply line : items(node, ask(node, CommandType.ACL, List.of("LIST")))) {
            String[] words =
                    line instanceof Reply.Text(String text) ? text.split(" ", 3) : new String[0];
            if (words.length < 3) {
                throw new NodeException(
                        node, Reason.MALFORMED, "ACL LIST has a line without rules");
            }
            // This flag is the default, but Redis 7.0 prints it only after the rule `reset`.
            users.put(
                    words[1],
                    (words[2] + " ").replace(" sanitize-payload ", " ").replaceFirst(" $", ""));
        }
        return users;
    }

    private Map<String, String> libraries(HostPort node) throws NodeException {
        var libraries = new TreeMap<String, String>();
        for (Reply library :
                items(node, ask(node, CommandType.FUNCTION, List.of("LIST", "WITHCODE")))) {
            Map<String, String> fields = textFields(node, library);
            libraries.put(
                    fields.getOrDefault("library_name", ""),
                    fields.getOrDefault("library_code", ""));
        }
        return libraries;
    }

    void write(HostPort node, ConfigItem item, String value) throws NodeException {
        Reply _ =
                switch (item.kind()) {
                    case SETTING ->
                            ask(node, CommandType.CONFIG, List.of("SET", item.name(), value));
                    case USER ->
                            ask(
                                    node,
                                    CommandType.ACL,
                                    List.of(
                                            ("SETUSER " + item.name() + " reset " + value)
                                                    .split(" ", -1)));
                    case LIBRARY ->
                            ask(node, CommandType.FUNCTION, List.of("LOAD", "REPLACE", value));
                };
    }

    private Reply ask(HostPort node, CommandType command, List<String> words) throws NodeException {
        var args = new CommandArgs<>(NodeConnections.CODEC);
        words.forEach(word -> args.add(word.getBytes(ISO_8859_1)));
        Reply reply = connections.ask(node, command, new ReplyOutput(), args);
        if (reply instanceof Reply.Failed(String text)) {
            throw NodeException.replied(node, text);
        }
        return reply;
    }

    private static List<Reply> items(HostPort node, Reply reply) throws NodeException {
        if (reply instanceof Reply.Array(List<Reply> items)) {
            return items;
        }
        throw new NodeException(node, Reason.MALFORMED, "the reply is not an array");
    }

    /// {@return those fields of an array of names and values whose values are strings}
    private static Map<String, String> textFields(HostPort node, Reply reply) throws NodeException {
        List<Reply> items = items(node, reply);
        var fields = new TreeMap<String, String>();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            if (items.get(i) instanceof Reply.Text(String name)
                    && items.get(i + 1) instanceof Reply.Text(String value)) {
                fields.put(name, value);
            }
        }
        return fields;
    }
}
