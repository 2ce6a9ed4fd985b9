// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.testkit.GeneratedPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Keeps docs/compatibility.md up to date, which lists the commands of Redis that a node has. See [GeneratedPage].
class CompatibilityTest {
    /// What a command does differently from Redis, and why.
    private static final Map<String, String> NOTES =
            Map.ofEntries(
                    Map.entry(
                            "debug",
                            "what tests need: `DIGEST`, `DIGEST-VALUE`, `OBJECT`, `SLEEP`, `SET-ACTIVE-EXPIRE`, `ERROR`, `RELOAD`, `LOADAOF`, `LOG`, `PANIC`, `ASSERT`"),
                    Map.entry(
                            "eval",
                            "`redis.set_repl` accepts only `redis.REPL_ALL`; `redis.breakpoint` and `redis.debug` do nothing"),
                    Map.entry(
                            "flushall",
                            "`SYNC` and `ASYNC` are the same: keys are gone at once, memory is freed in slices"),
                    Map.entry(
                            "flushdb",
                            "`SYNC` and `ASYNC` are the same: keys are gone at once, memory is freed in slices"),
                    Map.entry(
                            "client|durability",
                            "only in Dunlin; see [lossless mode](guarantees.md#lossless-mode)"),
                    Map.entry(
                            "cluster|durability",
                            "only in Dunlin; see [lossless mode](guarantees.md#lossless-mode)"),
                    Map.entry(
                            "cluster|slot-load",
                            "only in Dunlin; see [load](operations.md#find-hot-slots-and-keys)"),
                    Map.entry(
                            "cluster|slot-stats",
                            "`memory-bytes` is estimated from a sample of keys, and can be turned on at run time; bytes sent to replicas are not counted"),
                    Map.entry(
                            "hotkeys",
                            "keys are cut at 1,024 bytes; INFO has no `Hotkeys` section"),
                    Map.entry(
                            "storedconfig",
                            "only in Dunlin; see [stored configuration](operations.md#change-settings-users-and-functions)"),
                    Map.entry(
                            "cluster|migrateslots",
                            "only to Dunlin nodes; keys that have arrived count in `DBSIZE` and `SCAN` of the target before the migration ends"),
                    Map.entry(
                            "dump",
                            "a hash with field TTLs is written as `rdb-format` says, by default for Redis 7.4 and later"),
                    Map.entry(
                            "hexpire",
                            "an expired field is gone for every command, `HDEL` as well; `HLEN`, `EXISTS` and `TYPE` still count it until it is deleted"),
                    Map.entry(
                            "hsetex",
                            "replicas get `HSET` and `HPEXPIREAT`, so a replica without field TTLs keeps the fields until it gets `HDEL`; such a replica refuses a transaction that sets field TTLs"),
                    Map.entry(
                            "psync",
                            "a replica that would lose field TTLs is refused a full sync; see [field TTLs](from-redis.md#field-ttls)"),
                    Map.entry(
                            "unlink",
                            "the same as `DEL`, which frees large values in slices as well"),
                    Map.entry(
                            "xinfo|stream",
                            "`radix-tree-nodes` is one more than `radix-tree-keys`: Dunlin's index is not a radix tree"));

    @Test
    void givenTheCommandTables_whenCompared_thenThePageSaysWhatIsThere() throws IOException {
        GeneratedPage.check("compatibility.md", page());
    }

    private static String page() {
        var ours = new TreeSet<String>();
        new CommandTable(Families.all()).allRows().forEach(command -> ours.add(command.name()));
        Map<String, Map<String, String>> groups = new TreeMap<>();
        Set<String> theirs = new TreeSet<>();
        for (JsonNode row : rows()) {
            theirs.add(row.get("name").asText());
            Map<String, String> group =
                    groups.computeIfAbsent(row.get("group").asText(), _ -> new TreeMap<>());
            if (row.path("subcommands").isEmpty()) {
                group.put(row.get("name").asText(), row.path("since").asText());
            }
            for (JsonNode sub : row.path("subcommands")) {
                theirs.add(sub.get("name").asText());
                group.put(sub.get("name").asText(), sub.path("since").asText());
            }
        }
        List<String> lines = new ArrayList<>();
        lines.add("# Which of Redis's commands a node has");
        lines.add("");
        lines.add(
                "A test generates this page from both command tables. A supported command has the name, arity,");
        lines.add(
                "flags, keys and ACL categories of Redis's own row, and answers as Redis does unless a");
        lines.add("note says otherwise. A missing command returns the standard error for unknown");
        lines.add("commands. Where Redis 7.2 differs from 7.0, a node does as 7.2 does.");
        lines.add("");
        lines.add("| group | supported | missing |");
        lines.add("|---|---|---|");
        groups.forEach((group, commands) -> {
            var missing = new TreeSet<>(commands.keySet());
            missing.removeAll(ours);
            lines.add(
                    "| "
                            + group
                            + " | "
                            + (commands.size() - missing.size())
                            + " of "
                            + commands.size()
                            + " | "
                            + String.join(
                                    ", ", missing.stream().map(CompatibilityTest::shown).toList())
                            + " |");
        });
        lines.add("");
        lines.add("| command | note |");
        lines.add("|---|---|");
        new TreeMap<>(NOTES)
                .forEach((command, note) -> lines.add("| " + shown(command) + " | " + note + " |"));
        var more = new TreeSet<>(ours);
        more.removeAll(theirs);
        // These are Dunlin's own, and have notes.
        more.removeIf(name -> name.matches(".*[|]durability|cluster[|]slot-load|storedconfig.*"));
        var ofModules = new TreeSet<>(more);
        ofModules.removeIf(name -> name.indexOf('.') < 0 && name.charAt(0) != 'v');
        more.removeAll(ofModules);
        if (!more.isEmpty()) {
            lines.add("");
            lines.add(
                    "Besides, from later versions of Redis and of Valkey: "
                            + String.join(
                                    ", ", more.stream().map(CompatibilityTest::shown).toList())
                            + ".");
        }
        lines.add("");
        lines.add(
                "And from RedisBloom and the vector sets of Redis 8, whose files and `DUMP` payloads work here too: "
                        + String.join(
                                ", ", ofModules.stream().map(CompatibilityTest::shown).toList())
                        + ".");
        return String.join("\n", lines) + "\n";
    }

    private static String shown(String name) {
        return "`" + name.replace('|', ' ').toUpperCase(Locale.ROOT) + "`";
    }

    private static List<JsonNode> rows() {
        var rows = new ArrayList<JsonNode>();
        try (InputStream in =
                Objects.requireNonNull(
                        CompatibilityTest.class.getResourceAsStream("/commands.jsonl"))) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                rows.add(new ObjectMapper().readTree(line));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }
}
