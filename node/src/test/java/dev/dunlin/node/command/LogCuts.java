// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs commands on a primary, and passes its log to a replica one record at a time. After each record the replica holds what a
/// log that ends there would give. That must be the state before the command or the state after it.
final class LogCuts implements AutoCloseable {
    private static final Set<String> FRAMING = Set.of("select", "multi", "exec");

    private final CommandHarness primary;
    private final CommandHarness replica;
    private final Client client;
    private final Client link;
    private final Client primaryReader;
    private final Client replicaReader;
    private final List<List<String>> records = new ArrayList<>();
    private final Set<String> logged = new HashSet<>();
    private Map<String, String> before;

    LogCuts(boolean cluster) {
        primary = new CommandHarness(cluster);
        replica = new CommandHarness(cluster);
        replica.mayExpire = false;
        client = primary.client();
        link = asPrimary(replica);
        // These see expired keys and fields, and do not delete them.
        primaryReader = asPrimary(primary);
        replicaReader = asPrimary(replica);
        primary.onRecord = records::add;
        primary.call(client, "CONFIG", "SET", "proto-max-bulk-len", "1mb");
        before = state(primary, primaryReader);
    }

    private static Client asPrimary(CommandHarness node) {
        Client client = node.client();
        client.fromPrimary(true);
        return client;
    }

    /// {@return the names of the rows that have logged something}
    Set<String> logged() {
        return logged;
    }

    void pass(long ms) {
        primary.nowMs += ms;
        replica.nowMs += ms;
    }

    /// Runs a command as the node's own primary would send it.
    void runAsPrimary(List<String> command) {
        run(primaryReader, command);
    }

    /// Runs a read of an ordinary client on the replica, and on nothing else.
    void readOnReplica(List<String> command) {
        assertThat(replica.call(replica.client(), command).isError()).isFalse();
    }

    /// {@return the reply to a read on the primary}
    Reply read(String... command) {
        return primary.call(primaryReader, command);
    }

    /// Runs a command on a connection of its own.
    void runAlone(List<String> command) {
        Client once = primary.client();
        run(once, command);
        primary.context.clientGone(once);
    }

    void run(List<String> command) {
        run(client, command);
    }

    private void run(Client sender, List<String> command) {
        primary.run(sender, command);
        if (command.getFirst().equalsIgnoreCase("CONFIG")) {
            // Settings decide when a HyperLogLog becomes dense.
            replica.run(replicaReader, command);
        }
        List<List<String>> log = List.copyOf(records);
        records.clear();
        String what = "%.300s, logged as %.600s".formatted(command, primary.takeLog());
        Command row = sender.lastCommand();
        if (row != null && !log.isEmpty()) {
            logged.add(row.name());
        }
        Map<String, String> after = state(primary, primaryReader);
        Map<String, String> cut = before;
        for (List<String> record : log) {
            apply(record, what);
            cut = state(replica, replicaReader);
            if (!cut.equals(after) && !findsExpiredKeys(row)) {
                assertSame(cut, before, "a log that ends in " + what);
            }
        }
        assertSame(cut, after, "the whole log of " + what);
        before = after;
    }

    /// Each expired key that these find is a deletion of its own.
    private static boolean findsExpiredKeys(@Nullable Command row) {
        return row != null && Set.of("keys", "scan", "randomkey").contains(row.name());
    }

    private void apply(List<String> record, String what) {
        replica.run(link, record);
        replica.takeLog();
        assertThat(replica.runner.failure()).as(what).isNull();
        Command row = link.lastCommand();
        String name = record.getFirst().toLowerCase(Locale.ROOT);
        assertThat(
                        FRAMING.contains(name)
                                || name.equals("tdigest.quantile")
                                || (row != null && row.isLogged()))
                .as("%s is a data command, in %s", name, what)
                .isTrue();
    }

    private static void assertSame(
            Map<String, String> actual, Map<String, String> expected, String what) {
        if (!actual.equals(expected)) {
            var differing = new TreeMap<>(actual);
            differing.entrySet().removeAll(expected.entrySet());
            var wanted = new TreeMap<>(expected);
            wanted.entrySet().removeAll(actual.entrySet());
            assertThat(differing).as(what).isEqualTo(wanted);
        }
    }

    private static Map<String, String> state(CommandHarness node, Client reader) {
        Map<String, String> state = new TreeMap<>();
        for (int database = node.keyspace.databases() - 1; database >= 0; database--) {
            if (node.keyspace.database(database).size() > 0) {
                reader.database(database);
                for (Reply key : node.call(reader, "KEYS", "*").elements()) {
                    state.put(database + " " + key, value(node, reader, key.string()));
                }
            }
        }
        reader.database(0);
        node.keyspace
                .libraries()
                .byName()
                .forEach((name, code) -> state.put("library " + name, "" + Arrays.hashCode(code)));
        return state;
    }

    /// The digest has neither expiry times nor consumer groups.
    private static String value(CommandHarness node, Client reader, String key) {
        String more =
                switch (node.call(reader, "TYPE", key).text()) {
                    case "hash" -> fieldTtls(node, reader, key);
                    case "stream" ->
                            DataSetText.stream(
                                    node.call(reader, DifferentialRun.content("stream", key)),
                                    Detail.OF_LOG);
                    case "array" -> node.call(reader, "ARNEXT", key).toString();
                    default -> "";
                };
        return node.call(reader, "DEBUG", "DIGEST-VALUE", key)
                + " "
                + node.call(reader, "PEXPIRETIME", key)
                + " "
                + more;
    }

    private static String fieldTtls(CommandHarness node, Client reader, String key) {
        List<String> fields = node.call(reader, "HKEYS", key).strings().stream().sorted().toList();
        var command = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + fields.size()));
        command.addAll(fields);
        return node.call(reader, command).toString();
    }

    @Override
    public void close() {
        primary.close();
        replica.close();
    }
}
