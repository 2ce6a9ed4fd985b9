// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.SharedSettings;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads and writes a node's settings, users and function libraries.
///
/// Thread: any.
public record ConfigurationCommands(NodeClient client) {
    /// {@return what the node has now} It uses only commands that Redis has too.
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
        // The other values may be passwords, so they are dropped at once.
        client.ask(node, "CONFIG", "GET", "*")
                .fields()
                .forEach((name, value) ->
                        settings.put(
                                name,
                                SharedSettings.isStorable(name)
                                                || name.equals(StoredBusSecret.ITEM.name())
                                        ? value.string()
                                        : ""));
        return settings;
    }

    /// {@return `cluster-voters`, and the directives of the primary port, the replica port and the Sentinel port; empty if the node denies CONFIG GET}
    ///
    /// @param info the node's `INFO`
    public Map<String, String> votersAndPorts(HostPort node, Map<String, String> info)
            throws NodeException {
        // Other servers lack the directive, and let only primaries vote.
        var settings = new TreeMap<>(Map.of(Voting.DIRECTIVE, Voting.PRIMARIES));
        if (info.containsKey("dunlin_version")) {
            List<String> command =
                    List.of(
                            "CONFIG",
                            "GET",
                            Voting.DIRECTIVE,
                            "*primary-port",
                            "*replica-port",
                            "*sentinel-port",
                            "*-announce-*port",
                            "sentinel-primary-name");
            Reply reply = client.pipeline(node, 0, List.of(command)).getFirst();
            if (reply instanceof Reply.Failed) {
                return Map.of();
            }
            reply.fields().forEach((name, value) -> settings.put(name, value.string()));
        }
        return settings;
    }

    private Map<String, String> users(HostPort node) throws NodeException {
        var users = new TreeMap<String, String>();
        for (Reply line : client.ask(node, "ACL", "LIST").list()) {
            String[] words = line.string().split(" ", 3);
            if (words.length < 3) {
                throw new NodeException(
                        node, NodeException.Reason.MALFORMED, "ACL LIST has a line without rules");
            }
            users.put(words[1], comparable(words[2]));
        }
        return users;
    }

    /// The flag `sanitize-payload` is the default, but Redis 7.0 prints it only after the rule `reset`.
    private static String comparable(String rules) {
        return (rules + " ").replace(" sanitize-payload ", " ").replaceFirst(" $", "");
    }

    private Map<String, String> libraries(HostPort node) throws NodeException {
        var libraries = new TreeMap<String, String>();
        for (Reply library : client.ask(node, "FUNCTION", "LIST", "WITHCODE").list()) {
            Map<String, Reply> fields = library.fields();
            libraries.put(
                    fields.getOrDefault("library_name", new Reply.Nil()).string(),
                    fields.getOrDefault("library_code", new Reply.Nil()).string());
        }
        return libraries;
    }

    /// {@return the users that these nodes' replication and this control plane log in as, as far as the nodes say}
    public Set<String> logins(List<HostPort> nodes) throws NodeException {
        var users = new HashSet<String>();
        for (HostPort node : nodes) {
            List<Reply> replies =
                    client.pipeline(
                            node,
                            0,
                            List.of(
                                    List.of("ACL", "WHOAMI"),
                                    List.of("CONFIG", "GET", "masteruser")));
            users.add(replies.getFirst().string());
            replies.getLast().fields().values().forEach(value -> users.add(value.string()));
        }
        return users;
    }

    /// Sets one item until the node restarts.
    void write(HostPort node, ConfigItem item, String value) throws NodeException {
        Reply _ =
                switch (item.kind()) {
                    case SETTING -> client.ask(node, "CONFIG", "SET", item.name(), value);
                    case USER ->
                            client.ask(
                                    node,
                                    ("ACL SETUSER " + item.name() + " reset " + value)
                                            .split(" ", -1));
                    case LIBRARY -> client.ask(node, "FUNCTION", "LOAD", "REPLACE", value);
                };
    }

    /// {@return the node's stored configuration}
    public StoredConfiguration stored(HostPort node) throws NodeException {
        try {
            return StoredConfiguration.parse(client.ask(node, "STOREDCONFIG", "GET").string());
        } catch (IllegalArgumentException e) {
            throw new NodeException(
                    node,
                    NodeException.Reason.MALFORMED,
                    "its stored configuration cannot be read: " + e.getMessage());
        }
    }

    /// Throws unless the node would accept this version.
    ///
    /// @return the settings and users of `next` and those that it removes, as the node would show them
    public Map<ConfigItem, String> check(HostPort node, StoredConfiguration next)
            throws NodeException {
        Reply reply = client.ask(node, "STOREDCONFIG", "CHECK", next.text(), "VALUES");
        var values = new TreeMap<ConfigItem, String>();
        reply.fields()
                .forEach((key, value) -> {
                    String name = key.substring(key.indexOf(' ') + 1);
                    if (key.startsWith("user ")) {
                        values.put(
                                new ConfigItem(ConfigItem.Kind.USER, name),
                                comparable(value.string()));
                    } else {
                        values.put(new ConfigItem(ConfigItem.Kind.SETTING, name), value.string());
                    }
                });
        return values;
    }

    /// Stores and applies a version. The node refuses it if it has another one that is not older.
    public void store(HostPort node, StoredConfiguration next) throws NodeException {
        Reply _ = client.ask(node, "STOREDCONFIG", "APPLY", next.text());
    }

    /// Stores and applies a version in place of any other.
    public void overwrite(HostPort node, StoredConfiguration next) throws NodeException {
        Reply _ = client.ask(node, "STOREDCONFIG", "APPLY", next.text(), "FORCE");
    }

    /// {@return the bus secrets that the node uses; empty unless they are from this file}
    public List<String> busSecrets(HostPort node, String file) throws NodeException {
        return client.ask(node, "STOREDCONFIG", "GETSECRET", file).list().stream()
                .map(Reply::string)
                .toList();
    }

    /// Writes the file, which has no effect until the stored configuration names it.
    public void setBusSecrets(HostPort node, String file, List<String> secrets)
            throws NodeException {
        Reply _ =
                client.ask(
                        node,
                        Stream.concat(
                                        Stream.of("STOREDCONFIG", "SETSECRET", file),
                                        secrets.stream())
                                .toArray(String[]::new));
    }
}
