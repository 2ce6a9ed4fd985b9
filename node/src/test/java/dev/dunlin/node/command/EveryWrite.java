// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends every write command to a node, and compares nodes. `EveryWriteTest` of the module cli runs it as a program.
///
/// ```
/// cases                                  prints the lines of WriteCases
/// send PORT OTHER-PORT SEED COMMANDS     COMMANDS of each family; MIGRATE goes to the other node
/// compare PORT NAME=PORT[,PORT]...       the nodes of each name together must hold what the first node holds
/// ```
public final class EveryWrite {
    /// The commands of the generators select databases below this one.
    private static final int FIRST_OWN_DATABASE = 10;

    private static final int PIPELINE = 50;
    private static final int SKETCH_BYTES_MAX = 8 << 20;

    /// They would delete the data of the other families, or change more than data.
    private static final Set<String> LEFT_OUT = Set.of("CONFIG", "DEBUG", "FLUSHALL", "RESET");

    /// What the cases for one node lack. A node with all slots has none to trim, so it refuses TRIMSLOTS.
    private static final String IN_A_CLUSTER =
            "SET {a}gone 1; CLUSTER FLUSHSLOT 15495; TRIMSLOTS RANGES 1 0 0; "
                    + "MSET w1 2 w2 1; RPUSH ids 1 2; SORT ids BY w* GET w* STORE sorted; FUNCTION LOAD LIBRARY; "
                    + "XADD capped MAXLEN ~ 1000 LIMIT 100 * f v; RECEIPTS FLUSH";

    private static final Set<String> PLAIN_TYPES =
            Set.of("string", "hash", "list", "set", "zset", "stream", "array", "vectorset");

    private final RespConnection node;
    private int database = FIRST_OWN_DATABASE;

    private EveryWrite(RespConnection node) {
        this.node = node;
    }

    public static void main(String[] args) throws IOException {
        if (args[0].equals("cases")) {
            WriteCases.lines().forEach(System.out::println);
            return;
        }
        try (var node = new RespConnection(Integer.parseInt(args[1]))) {
            if (args[0].equals("send")) {
                new EveryWrite(node)
                        .send(
                                args[2],
                                new Random(Long.parseLong(args[3])),
                                Integer.parseInt(args[4]));
            } else {
                compare(node, List.of(args).subList(2, args.length));
            }
        }
    }

    /// Each case and each family has a database of its own, so that its result lasts to the end.
    private void send(String otherPort, Random random, int commands) throws IOException {
        node.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
        List<String> lines = new ArrayList<>(WriteCases.lines());
        lines.sort(Comparator.comparing(line -> !line.contains("FLUSHALL")));
        run(lines.removeFirst());
        lines.add(IN_A_CLUSTER);
        lines.add("SET moved 1; MIGRATE 127.0.0.1 " + otherPort + " moved 0 60000");
        for (String line : lines) {
            selectNext();
            run(line);
        }
        List<Family> families = new ArrayList<>(List.of(CommandGenerator.values()));
        families.remove(CommandGenerator.SERVER);
        for (LaterCommands later : LaterCommands.values()) {
            families.add(later::any);
        }
        for (Family family : families) {
            selectNext();
            for (int sent = 0; sent < commands; sent += PIPELINE) {
                List<List<String>> batch =
                        Stream.generate(() -> family.next(random))
                                .limit(PIPELINE)
                                .filter(command -> !LEFT_OUT.contains(command.getFirst()))
                                .toList();
                node.sendAll(batch);
                for (int i = 0; i < batch.size(); i++) {
                    node.readBytes();
                }
            }

            node.call("DISCARD");
        }
        for (String each : databases(node)) {
            node.call("SELECT", each);
            RandomCommands.keepForLong(node);
            deleteHugeSketches();
        }
        requireEveryWrite();
    }

    /// A sketch is restored in one request, and the nodes of tests take none of 32 MB.
    private void deleteHugeSketches() throws IOException {
        for (String key : node.call("KEYS", "*").strings()) {
            if (!PLAIN_TYPES.contains(node.call("TYPE", key).text())
                    && node.call("MEMORY", "USAGE", key).integer() > SKETCH_BYTES_MAX) {
                node.call("DEL", key);
            }
        }
    }

    private void selectNext() throws IOException {
        assertThat(node.call("SELECT", "" + database++).text()).isEqualTo("OK");
    }

    private void run(String line) {
        WriteCases.run(
                line,
                command -> Io.run(() -> node.call(command)),
                command -> Io.get(() -> node.call(command)));
    }

    private void requireEveryWrite() throws IOException {
        Set<String> writes = new TreeSet<>();
        addWrites(node.call("COMMAND"), writes);
        assertThat(writes).contains("set", "bf.add", "xgroup|create");
        Pattern.compile("cmdstat_(\\S+):calls=(\\d+),.*failed_calls=(\\d+)")
                .matcher(node.call("INFO", "commandstats").string())
                .results()
                .filter(row ->
                        Long.parseLong(row.group(2)) > Long.parseLong(row.group(3))
                                || row.group(1).equals("trimslots"))
                .forEach(row -> writes.remove(row.group(1).toLowerCase(Locale.ROOT)));
        assertThat(writes)
                .as("write commands that have never succeeded; add them to WriteCases")
                .isEmpty();
    }

    private static void addWrites(Reply rows, Set<String> writes) {
        for (Reply row : rows.elements()) {
            if (row.elements().get(2).elements().stream()
                    .anyMatch(flag -> flag.text().equals("write"))) {
                writes.add(row.elements().getFirst().string().toLowerCase(Locale.ROOT));
            }
            addWrites(row.elements().getLast(), writes);
        }
    }

    private static void compare(RespConnection replica, List<String> copies) throws IOException {
        replica.call("READONLY");
        Map<String, String> expected = contents(replica);
        for (String copy : copies) {
            String[] parts = copy.split("=", 2);
            Map<String, String> actual = new TreeMap<>();
            for (String port : parts[1].split(",", -1)) {
                try (var node = new RespConnection(Integer.parseInt(port))) {
                    actual.putAll(contents(node));
                }
            }
            DataSetText.assertSame(parts[0], actual, expected);
        }
    }

    private static Map<String, String> contents(RespConnection node) throws IOException {
        Map<String, String> lines = new TreeMap<>();
        for (String database : databases(node)) {
            node.call("SELECT", database);
            // Idempotent ids expire by the clock of each node.
            DataSetText.of(node, DataSetText.Detail.OF_LOG)
                    .forEach((name, value) ->
                            lines.put(
                                    name.equals(" functions") ? name : database + " " + name,
                                    value.replaceAll("\"[pi]ids-tracked\", :\\d+", "")));
            for (String key : node.call("KEYS", "*").strings()) {
                if (!PLAIN_TYPES.contains(node.call("TYPE", key).text())) {
                    lines.put(
                            database + " digest of " + key,
                            node.call("DEBUG", "DIGEST-VALUE", key).toString());
                }
            }
        }
        return lines;
    }

    private static List<String> databases(RespConnection node) throws IOException {
        return Pattern.compile("db(\\d+):")
                .matcher(node.call("INFO", "keyspace").string())
                .results()
                .map(row -> row.group(1))
                .toList();
    }
}
