// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares with a real server how many changes each command counts as, which decides when a save point is due.
@Tag("long-run")
class ChangesTest {
    private static final int COMMANDS = Repetition.of("differential.commands", 1000, 3000);
    private static final long SEED = Seeds.LONG_RUN;

    /// Commands that Redis counts differently. It counts fields that keep their value if the string has grown, and
    /// consumers that are created by reading or claiming; and it does not count a command that fails halfway,
    /// although that has changed something.
    private static final Set<String> OTHERWISE =
            Set.of("BITFIELD", "XREADGROUP", "XCLAIM", "XAUTOCLAIM", "XGROUP");

    @ParameterizedTest
    @EnumSource(
            names = {"PATTERNS", "TRANSACTIONS", "SERVER"},
            mode = EnumSource.Mode.EXCLUDE)
    void givenRandomCommands_whenTheyRunOnBothServers_thenTheyCountForAsManyChanges(
            CommandGenerator family, @TempDir Path folder) throws IOException {

        var random = new Random(SEED);
        Map<String, String> differences = new TreeMap<>();
        try (var redis = Judge.startNewest(folder, "--databases", "" + CommandHarness.DATABASES);
                var theirs = new RespConnection(redis.port());
                var ours = new CommandHarness(false)) {
            Client client = ours.client();
            theirs.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
            ours.call(client, "CONFIG", "SET", "proto-max-bulk-len", "1mb");
            theirs.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
            long before = changes(theirs);
            for (int i = 0; i < COMMANDS; i++) {
                List<String> command = family.next(random);
                ours.nowMs = System.currentTimeMillis();
                ours.keyspace.access().time(ours.nowMs);
                long ourBefore = ours.context.dirty();
                Reply our = ours.call(client, command);
                Reply their = theirs.call(command);
                long after = changes(theirs);
                long ourChanges = ours.context.dirty() - ourBefore;
                String name = command.getFirst().toUpperCase(Locale.ROOT);
                if (ourChanges != after - before
                        && our.equals(their)
                        && !our.isError()
                        && !OTHERWISE.contains(name)
                        && !(ourChanges == 1 && isSetOfExpiredKey(command, theirs))) {
                    differences.merge(
                            name,
                            "%d instead of %d: %s".formatted(ourChanges, after - before, command),
                            (first, next) ->
                                    first.length() > 3000 ? first : first + "\n   " + next);
                }
                before = after;
            }
        }
        assertThat(differences).as("-Dseed=%d", SEED).isEmpty();
    }

    /// docs/reference/compatibility.md lists this difference: as in Redis 7, SET stores a key whose expiry time is in the past.
    private static boolean isSetOfExpiredKey(List<String> command, RespConnection server)
            throws IOException {
        return command.getFirst().equalsIgnoreCase("SET")
                && command.stream().anyMatch(word -> word.matches("(?i)[EP]XAT"))
                && server.call("TYPE", command.get(1)).string().equals("none");
    }

    private static long changes(RespConnection server) throws IOException {
        String info = server.call("INFO", "persistence").string();
        return Long.parseLong(InfoField.value(info, "rdb_changes_since_last_save"));
    }
}
