// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.testkit.GeneratedPage;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keeps docs/reference/compatibility.md up to date, which lists the commands of Redis that a node has. See [GeneratedPage].
class CompatibilityTest {

    private static final String OTHER_DIFFERENCES =
            """

            A script that reads INFO sees the node's replicas as they were when it began, because a node does no periodic work during a script.

            ## The reported version

            INFO, HELLO and scripts report Redis 7.4.2 by default. From version 8 on, libraries also expect search and time series, which Dunlin lacks.
            Some libraries use newer commands, such as `SET IFEQ`, only if the version has them. For those, start the nodes with `redis-version 8.8.0`.
            By its source, Redis Insight needs that too before it offers to create arrays and vector sets.

            ## Commands of Redis 8.10

            The tests compare these with recorded replies of Redis 8.10.2.

            | command | note |
            |---|---|
            | `LMOVEM`, `BLMOVEM` | Replicas and files get `LPUSH` or `RPUSH`, and `LPOP` or `RPOP`, as a transaction. |
            | `SUNIONCARD`, `SDIFFCARD` | The count is exact, also with `APPROX`. |
            | `MAXCOUNT`, `MAXSIZE` of `XREAD` and `XREADGROUP` | They limit the reply for all streams together. |

            As in Redis, a reply ends with the entry that reaches `MAXSIZE`, so it can be longer than that. If a stream's key
            reaches the limit, Redis lists that stream without entries, and Dunlin leaves it out. Each of the two numbers that
            `CLAIM` adds to an entry counts as one digit.

            With either option, `XREADGROUP` skips a stream that
            it names again, once it has delivered new entries of that stream, or any entries with `CLAIM`.

            `SET` accepts `NX` or `XX` after `IFEQ`, `IFNE`, `IFDEQ` or `IFDNE`, as Redis 8.8 does. Redis 8.10 refuses that.
            One run of the random comparison beside Redis 8.10.2, without modules, found no other new difference.

            ## The Sentinel port

            A test compares the replies and events of [this port](../applications/one-shard.md#the-sentinel-port) with those of Redis 8.8's Sentinel. These differ:

            | difference | reason |
            |---|---|
            | `SENTINEL SET`, `MONITOR`, `REMOVE`, `RESET`, `CONFIG` and the subcommands that Sentinels send each other are missing | The nodes are configured by directives, and do not take part in the elections of Redis's Sentinels. |
            | there are no events for the steps of an election, such as `+try-failover` and `+failover-end` | Nodes elect on the cluster bus. |
            | `ACL`, `COMMAND`, `PUBLISH`, `SHUTDOWN` and most of `CLIENT` are missing | The port often has no password, and shares its process with the data. |
            | `replica-priority` does not prefer a replica with older data | That would lose writes. |
            """;

    /// What a command does differently from Redis, and why.
    private static final Map<String, String> NOTES =
            Map.ofEntries(
                    Map.entry(
                            "debug",
                            "what tests need: `DIGEST`, `DIGEST-VALUE`, `OBJECT`, `SLEEP`, `SET-ACTIVE-EXPIRE`, `ERROR`, `RELOAD`, `LOADAOF`, `LOG`, `PANIC`, `ASSERT`, `CLUSTERLINK`, `DROP-CLUSTER-PACKET-FILTER`, `CLOSE-CLUSTER-LINK-ON-PACKET-DROP`, `PROTOCOL`, and [`POPULATE`](limits.md#debug-populate); subcommands that tune or show the internals of Redis are missing, such as `QUICKLIST-PACKED-THRESHOLD`, `LISTPACK`, `PAUSE-CRON`, `REPLICATE`, `AOF-FLUSH-SLEEP` and `SET-DISABLE-DENY-SCRIPTS`"),
                    Map.entry(
                            "eval",
                            "`redis.set_repl` [replicates more than it is asked to](scripting.md#selective-replication) in lossless mode, and on a node with both replicas and an append-only file; `redis.breakpoint` and `redis.debug` do nothing; `server` is the same table as `redis`, without Valkey's version constants, which Redis lacks too; weak tables, `string.dump` and [some details of Lua](scripting.md#lua-that-differs-from-redis) differ; in a transaction, a script without keys may use another slot than the transaction"),
                    Map.entry(
                            "flushall",
                            "`SYNC` and `ASYNC` are the same: keys are gone at once, memory is freed in slices"),
                    Map.entry(
                            "flushdb",
                            "`SYNC` and `ASYNC` are the same: keys are gone at once, memory is freed in slices"),
                    Map.entry(
                            "client|durability",
                            "only in Dunlin; see [lossless mode](../applications/lossless.md)"),
                    Map.entry(
                            "cluster|allow-remote",
                            "only in Dunlin; see [a bus without a secret](../operate/tls.md#without-a-secret)"),
                    Map.entry(
                            "cluster|durability",
                            "only in Dunlin; see [lossless mode](../applications/lossless.md)"),
                    Map.entry(
                            "cluster|setname",
                            "only in Dunlin, as are `cluster_id` and `cluster_name` in `CLUSTER INFO`; see [contexts](../operate/contexts.md)"),
                    Map.entry(
                            "cluster|slot-load",
                            "only in Dunlin; see [load](../operate/scaling.md#find-hot-slots-and-keys)"),
                    Map.entry(
                            "cluster|slot-stats",
                            "`memory-bytes` is estimated from a sample of keys, and can be turned on at run time; bytes sent to replicas are not counted"),
                    Map.entry(
                            "hotkeys",
                            "keys are cut at 1,024 bytes; `hotkeys-cmd-cpu-time` in INFO is always 0"),
                    Map.entry(
                            "info",
                            "above 4,096 keys, `keysizes` shows the last background scan; see [key sizes](../operate/monitoring.md#key-sizes); the section `Threads` and some counters of Redis 8, such as `slowlog_commands_count`, are missing"),
                    Map.entry(
                            "script|debug",
                            "`YES` and `SYNC` are refused, because there is no Lua debugger"),
                    Map.entry(
                            "time",
                            "in a script or transaction it stands still, in the millisecond from which TTLs count"),
                    Map.entry(
                            "bf.reserve",
                            "replicas and the append-only file get it with all parameters, and before any command that creates a filter, because their directives may differ; the same holds for `CF.RESERVE`"),
                    Map.entry(
                            "subscribe",
                            "allowed above `maxmemory`, where Redis 8.8 answers `OOM`; the same holds for `PSUBSCRIBE` and `SSUBSCRIBE`"),
                    Map.entry(
                            "changefeed",
                            "only in Dunlin; `clusterctl` sends it for an [archive or a standby](../concepts/backups.md)"),
                    Map.entry(
                            "standby",
                            "only in Dunlin; `clusterctl` sends it for a [standby](../protect/standby.md)"),
                    Map.entry(
                            "setaside",
                            "only in Dunlin; see [data that is set aside](../protect/set-aside.md)"),
                    Map.entry(
                            "storedconfig",
                            "only in Dunlin; see [stored configuration](../operate/settings.md)"),
                    Map.entry(
                            "cluster|migration",
                            "between Dunlin nodes and Redis 8.4 or later; functions are not copied; a failed import is not retried once keys have arrived; replicas list no tasks, and `CLUSTER INFO` has no `cluster_slot_migration_*` fields; see [limits](limits.md#slot-migration)"),
                    Map.entry("cluster|replicate", "`NO ONE` as in Valkey"),
                    Map.entry(
                            "cluster|setslot",
                            "replicas learn of open slots, as in Valkey; the reply waits for them only with `TIMEOUT`, and the change stays after `NOREPLICAS`"),
                    Map.entry(
                            "cluster|syncslots",
                            "Redis's subcommands need the internal secret, which [opens nothing else](../operate/security.md#the-internal-secret-of-redis); Valkey's are refused"),
                    Map.entry(
                            "trimslots",
                            "deletes the keys at once, and replicas get `DEL`; refused in a transaction, and for slots that are being imported atomically"),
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
                            "replicas get `HSET` and `HPEXPIREAT` in one transaction, as for `HINCRBYFLOAT` on a field with a TTL; a replica without field TTLs refuses both"),
                    Map.entry(
                            "psync",
                            "a replica that would lose field TTLs or [data of Redis 8.8](redis-versions.md#data-of-redis-88) is refused a full sync; see [field TTLs](redis-versions.md#field-ttls)"),
                    Map.entry(
                            "set",
                            "with an expiry time in the past, the key counts in `DBSIZE` and for `WATCH` until it is deleted, as in Redis 7; with `GET` and a digest of the wrong length, the reply is the error; Redis 8.8 sends the value and the error"),
                    Map.entry(
                            "geosearch",
                            "`BYPOLYGON` is Valkey's; without `ASC`, `DESC` or `COUNT` its places come in another order, and `ANY` can choose others"),
                    Map.entry(
                            "config|get",
                            "`notify-keyspace-events` shows `n`, `o` and `c` beside `A`; Redis 8.8 hides them, so they are lost when the value is set again"),
                    Map.entry(
                            "bitcount",
                            "the end of the range may be left out, as in Valkey; Redis refuses that"),
                    Map.entry(
                            "bgsave",
                            "`CANCEL` is Valkey's; it has the same reply for a running and a scheduled save; no child process is forked, and the log lines about saves and damaged files are Dunlin's own"),
                    Map.entry(
                            "acl|setuser",
                            "with `aclfile`, an empty name and a rule in a selector that ends with `)` are refused, because the file cannot hold them; write `[)]` instead"),
                    Map.entry(
                            "config|rewrite",
                            "a directive that an included file would override moves to the end of the file; in Redis, the change is lost at the next start"),
                    Map.entry(
                            "slowlog|get",
                            "`SLOWLOG GET count WITHUSERS` is Dunlin's: it adds each command's user, which is empty unless the caller has `+acl\\|users`"),
                    Map.entry(
                            "client|info",
                            "it has only fields of Redis 7.4, like `ACL LOG`, because go-redis before 9.19 fails at others; `CLIENT LIST ID` has all"),
                    Map.entry(
                            "zadd",
                            "a score that rounds to 0, such as `2.4e-324`, is refused as in Valkey, unless it comes from a primary or a file"),
                    Map.entry(
                            "client|list",
                            "the fields `watch`, `io-thread` and the pipeline statistics of Redis 8.8 are missing; `capa` is Valkey's; [`wait` and `wait-ms`](../operate/troubleshooting.md#a-client-gets-no-reply) are Dunlin's; `tot-net-in` and `tot-net-out` leave out the replication stream"),
                    Map.entry(
                            "sort",
                            "an empty string and a number with leading spaces count as numbers, as in Redis 7; Redis 8.8 refuses them"),
                    Map.entry(
                            "msetex",
                            "the event `expire` comes after `set`, as for `SET`; in Redis 8.8 it comes first"),
                    Map.entry(
                            "delex",
                            "a missing key causes no `keymiss` event; the same holds for `XACKDEL`"),
                    Map.entry(
                            "module|list",
                            "lists the built-in features `bf`, `vectorset` and `ReJSON`"),
                    Map.entry(
                            "function|load",
                            "the top level of a library may use Lua's standard libraries and read any field of `redis`, which Redis refuses, so that libraries and backups from earlier releases still load"),
                    Map.entry(
                            "arinfo",
                            "the fields after `next-insert-index` describe Dunlin's own nodes of up to 128 elements"),
                    Map.entry(
                            "arop",
                            "decimal fractions are computed exactly, so the last digits can differ from those of Redis; there is no `-0`"),
                    Map.entry(
                            "argrep",
                            "regular expressions have [a size limit](limits.md#size); `\\<` and `\\>` are the same as `\\b`; `$` does not match before a zero byte; approximate matching (`{~1}`), `(?n)` and comments are refused"),
                    Map.entry(
                            "arget",
                            "a number of 17 digits that Redis has saved as a float can come back as a shorter text of the same float"),
                    Map.entry(
                            "xadd",
                            "replicas get `XIDMPRECORD` in place of `IDMP`, and do not count duplicates; trimming with `DELREF` or `ACKED` raises `max-deleted-entry-id`"),
                    Map.entry(
                            "xsetid",
                            "`ENTRIESADDED` also lowers a higher `entries-read` of a group, as in Redis 8.10; `XREADGROUP` stops counting at that limit too, so `lag` is never negative"),
                    Map.entry("vrange", "each call looks at every element of the set"),
                    Map.entry(
                            "unlink",
                            "the same as `DEL`, which frees large values in slices as well"),
                    Map.entry(
                            "xinfo|stream",
                            "`radix-tree-nodes` is one more than `radix-tree-keys`: Dunlin's index is not a radix tree; the fields for `XADD IDMP` appear only once the stream has used it or `XCFGSET`, and `nacked-count` only when it is not 0"));

    @TempDir private Path folder;

    @Test
    void givenTheCommandTables_whenCompared_thenThePageSaysWhatIsThere() throws IOException {
        GeneratedPage.check("reference/compatibility.md", page());
    }

    private String page() throws IOException {
        var ours = new TreeSet<String>();
        new CommandTable(Families.all()).allRows().forEach(command -> ours.add(command.name()));
        Map<String, String> redis = groupsOfCommands(Judge.REDIS_8_8);
        Map<String, String> valkey = groupsOfCommands(Judge.VALKEY_9_1);
        List<String> lines = new ArrayList<>();
        lines.add("# Which commands of Redis and Valkey a node has");
        lines.add("");
        lines.add(
                "A test generates this page from the command tables of a node, of Redis 8.8 and of Valkey 9.1.");
        lines.add("A missing command returns the standard error for unknown commands.");
        lines.add(
                "Where the servers' replies differ, a node answers as Redis 7.2 does, unless the command or option came later.");
        lines.add("");
        lines.add("| group | Redis 8.8 | Valkey 9.1 | missing |");
        lines.add("|---|---|---|---|");
        var all = new TreeMap<>(valkey);
        all.putAll(redis);
        for (String group : new TreeSet<>(all.values())) {
            List<String> names =
                    all.keySet().stream().filter(name -> group.equals(all.get(name))).toList();
            lines.add(
                    "| %s | %s | %s | %s |"
                            .formatted(
                                    group,
                                    share(names, redis, ours),
                                    share(names, valkey, ours),
                                    shown(names.stream().filter(name -> !ours.contains(name)))));
        }
        lines.add("");

        lines.add("| command | note |");
        lines.add("|---|---|");
        new TreeMap<>(NOTES)
                .forEach((command, note) -> lines.add("| " + shown(command) + " | " + note + " |"));
        lines.add("");
        lines.add(
                "A node also has these commands of RedisBloom and [RedisJSON](../applications/json.md),"
                        + " whose files and `DUMP` payloads work here too: "
                        + shown(
                                ours.stream()
                                        .filter(name ->
                                                name.contains(".") && !all.containsKey(name)))
                        + ".");
        return String.join("\n", lines) + "\n" + OTHER_DIFFERENCES;
    }

    private static String share(List<String> names, Map<String, String> theirs, Set<String> ours) {
        List<String> known = names.stream().filter(theirs::containsKey).toList();
        return known.isEmpty()
                ? ""
                : known.stream().filter(ours::contains).count() + " of " + known.size();
    }

    private static String shown(Stream<String> names) {
        return names.map(CompatibilityTest::shown).collect(Collectors.joining(", "));
    }

    private static String shown(String name) {
        return "`" + name.replace('|', ' ').toUpperCase(Locale.ROOT) + "`";
    }

    /// {@return the group of each command and subcommand, by its name in lower case}
    private Map<String, String> groupsOfCommands(Judge judge) throws IOException {
        Map<String, String> groups = new TreeMap<>();
        try (RedisServer server = judge.start(folder);
                var client = new RespConnection(server.port())) {
            addGroups(client.call("COMMAND", "DOCS"), groups);
        }
        return groups;
    }

    private static void addGroups(Reply docs, Map<String, String> groups) {
        docs.fields()
                .forEach((name, doc) -> {
                    Map<String, Reply> fields = doc.fields();
                    Reply subcommands = fields.get("subcommands");
                    if (subcommands == null) {
                        String group = Objects.requireNonNull(fields.get("group")).string();
                        // The only module that is built into these servers.
                        groups.put(
                                name.toLowerCase(Locale.ROOT),
                                group.equals("module") ? "vector-set" : group);
                    } else {
                        addGroups(subcommands, groups);
                    }
                });
    }
}
