// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.checker.NodeContent;
import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads the keys, TTLs, functions, users and settings of one node. It leaves out bulk keys. Thread: one owner.
final class ContentReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int KEYS_PER_BATCH = 200;
    private static final int COMMANDS_PER_KEY = 3;

    /// These follow the node's role, which a restart may change.
    private static final Set<String> ROLE_SETTINGS = Set.of("replicaof", "slaveof");

    /// Consumers and counters of reads are left out: Redis does not promise to log them exactly.
    private static final List<String> GROUP_FIELDS =
            List.of("name", "pending", "last-delivered-id");

    private final NodeProbe probe;
    private final Map<Item, String> values = new HashMap<>();
    private final Map<String, Long> expiryUnixMs = new HashMap<>();

    /// A node has not answered a read.
    static final class UnreadableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnreadableException(String problem) {
            super(problem);
        }
    }

    private ContentReader(NodeProbe probe) {
        this.probe = probe;
    }

    /// Throws [UnreadableException] if the node does not answer.
    ///
    /// @param changed the users among these items try to log in
    static NodeContent read(Cluster cluster, ChaosNode node, Set<Item> changed) {
        try (NodeProbe probe = cluster.probe(node, TIMEOUT)) {
            var reader = new ContentReader(probe);
            reader.readKeys();
            reader.readConfiguration();
            // This comes last, because it changes the user of the connection.
            changed.stream()
                    .filter(item -> item.kind() == Item.Kind.LOGIN)
                    .forEach(reader::tryPasswords);
            return new NodeContent(reader.values, reader.expiryUnixMs, System.currentTimeMillis());
        }
    }

    /// {@return the type and digest of each key} Throws [HarnessException] if the node keeps refusing; a replica may for a moment.
    static Map<Item, String> keys(NodeProbe probe) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                var reader = new ContentReader(probe);
                reader.readKeys();
                return reader.values;
            } catch (UnreadableException e) {
                if (System.nanoTime() > deadlineNs) {
                    throw new HarnessException(String.valueOf(e.getMessage()), e);
                }
                Cluster.pass(Duration.ofMillis(100));
            }
        }
    }

    private void readKeys() {
        require(probe.invoke("READONLY"));
        String pattern = "[^" + Workload.BULK_PREFIX + "]*";
        List<String> keys = list("KEYS", pattern).stream().map(Reply::asText).toList();
        for (int first = 0; first < keys.size(); first += KEYS_PER_BATCH) {
            List<String> batch = keys.subList(first, Math.min(keys.size(), first + KEYS_PER_BATCH));
            List<List<String>> commands = new ArrayList<>();
            for (String key : batch) {
                commands.add(List.of("TYPE", key));
                commands.add(List.of("DEBUG", "DIGEST-VALUE", key));
                commands.add(List.of("PEXPIRETIME", key));
            }
            List<Outcome> replies = probe.invokeAll(commands);
            for (int index = 0; index < batch.size(); index++) {
                int at = index * COMMANDS_PER_KEY;
                addKey(
                        batch.get(index),
                        require(replies.get(at)).asText(),
                        items(require(replies.get(at + 1))).getFirst().asText(),
                        Long.parseLong(require(replies.get(at + 2)).asText()));
            }
        }
    }

    /// @param expiry the reply of PEXPIRETIME, which is -2 if the key has expired meanwhile
    private void addKey(String key, String type, String digest, long expiry) {
        if (expiry == -2) {
            return;
        }
        if (expiry >= 0) {
            expiryUnixMs.put(key, expiry);
        }
        String groups = type.equals("stream") ? " with the groups " + groups(key) : "";
        values.put(new Item(Item.Kind.KEY, key), "the " + type + " " + digest + groups);
    }

    private List<List<String>> groups(String stream) {
        return list("XINFO", "GROUPS", stream).stream()
                .map(group ->
                        GROUP_FIELDS.stream().map(name -> field(group, name).asText()).toList())
                .toList();
    }

    private void readConfiguration() {
        for (Reply library : list("FUNCTION", "LIST", "WITHCODE")) {
            values.put(
                    new Item(Item.Kind.FUNCTION, field(library, "library_name").asText()),
                    field(library, "library_code").asText());
        }
        for (Reply user : list("ACL", "LIST")) {
            String[] words = user.asText().split(" ", 3);
            values.put(new Item(Item.Kind.USER, words[1]), words[2]);
        }
        List<Reply> settings = list("CONFIG", "GET", "*");
        for (int index = 0; index + 1 < settings.size(); index += 2) {
            String name = settings.get(index).asText();
            if (!ROLE_SETTINGS.contains(name)) {
                values.put(new Item(Item.Kind.SETTING, name), settings.get(index + 1).asText());
            }
        }
        values.put(Item.DURABILITY, probe.durability().mode());
    }

    private void tryPasswords(Item login) {
        List<String> accepted = new ArrayList<>();
        for (String password : Item.PASSWORDS) {
            Outcome outcome = probe.invoke("AUTH", login.name(), password);
            if (!(outcome instanceof Outcome.Info(String error) && error.startsWith("WRONGPASS"))) {
                require(outcome);
                accepted.add(password);
            }
        }
        if (!accepted.isEmpty()) {
            values.put(login, String.join(" and ", accepted));
        }
    }

    private List<Reply> list(String... command) {
        return items(require(probe.invoke(command)));
    }

    private Reply require(Outcome outcome) {
        if (outcome instanceof Outcome.Ok(Reply reply)) {
            return reply;
        }
        throw new UnreadableException(probe.node().name() + " cannot be read: " + outcome);
    }

    private static List<Reply> items(Reply reply) {
        return reply instanceof Reply.Array(List<Reply> items) ? items : List.of(reply);
    }

    /// {@return the value of a name in a list of names and values}
    private static Reply field(Reply pairs, String name) {
        List<Reply> items = items(pairs);
        return items.get(items.indexOf(new Reply.Bulk(name)) + 1);
    }
}
