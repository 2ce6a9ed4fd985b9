// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.LoggedEffectsTest;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.command.StreamGenerator;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares what stream commands log with what a real server writes into its append-only file.
@Tag("long-run")
class StreamEffectsTest {
    private static final int COMMANDS = Integer.getInteger("differential.commands", 4000);
    private static final long SEED = Seeds.LONG_RUN;

    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    private List<String> logOf(String... command) {
        harness.takeLog();
        harness.call(client, command);
        return harness.takeLog();
    }

    @Test
    void givenGeneratedIdAndRoughTrim_whenAdded_thenTheLogHasTheIdAndTheExactTrim() {
        long now = harness.nowMs;

        assertThat(logOf("XADD", "s", "*", "f", "v"))
                .containsExactly("0: XADD s " + now + "-0 f v");
        assertThat(logOf("xadd", "s", "MAXLEN", "~", "1", "LIMIT", "5", now + "-*", "f", "v"))
                .containsExactly("0: xadd s MAXLEN = 2 LIMIT 5 " + now + "-1 f v");
        assertThat(logOf("XADD", "s", "MINID", "~", "9", "*", "f", "v"))
                .containsExactly("0: XADD s MINID = " + now + "-0 " + now + "-2 f v");
        assertThat(logOf("XTRIM", "s", "MAXLEN", "~", "1")).isEmpty();
        assertThat(logOf("XTRIM", "s", "MAXLEN", "2")).containsExactly("0: XTRIM s MAXLEN 2");
        assertThat(logOf("XADD", "no", "NOMKSTREAM", "*", "f", "v")).isEmpty();
    }

    @Test
    void givenTheClockHasGoneBackSinceADelivery_whenClaimedWithoutIdleTime_thenItIsClaimed() {
        harness.call(client, "XADD", "s", "1-1", "f", "v");
        harness.call(client, "XGROUP", "CREATE", "s", "g", "0");
        harness.call(client, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");
        harness.nowMs -= 60_000;

        assertThat(logOf("XAUTOCLAIM", "s", "g", "c", "1", "0")).isEmpty();
        assertThat(logOf("XAUTOCLAIM", "s", "g", "c", "0", "0"))
                .singleElement()
                .asString()
                .startsWith("0: XCLAIM s g c 0 1-1");
    }

    @Test
    void givenEntriesReadByAGroup_whenLogged_thenTheDeliveriesAreLogged() {
        long now = harness.nowMs;
        harness.call(client, "XADD", "s", "1-1", "f", "v");
        harness.call(client, "XADD", "s", "2-1", "f", "v");
        harness.call(client, "XGROUP", "CREATE", "s", "g", "0");

        assertThat(logOf("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">"))
                .containsExactly(
                        "MULTI",
                        "0: XGROUP CREATECONSUMER s g c",
                        "0: XCLAIM s g c 0 1-1 TIME "
                                + now
                                + " RETRYCOUNT 1 FORCE JUSTID LASTID 1-1",
                        "0: XCLAIM s g c 0 2-1 TIME "
                                + now
                                + " RETRYCOUNT 1 FORCE JUSTID LASTID 2-1",
                        "0: XGROUP SETID s g 2-1 ENTRIESREAD 2",
                        "EXEC");
        assertThat(logOf("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", "0"))
                .containsExactly("0: XCLAIM s g c 0 1-1 2-1 TIME " + now);
        harness.call(client, "XDEL", "s", "1-1");
        assertThat(logOf("XAUTOCLAIM", "s", "g", "d", "0", "0"))
                .containsExactly(
                        "MULTI",
                        "0: XGROUP CREATECONSUMER s g d",
                        "0: XCLAIM s g c 0 1-1 TIME "
                                + now
                                + " RETRYCOUNT 2 FORCE JUSTID LASTID 2-1",
                        "0: XCLAIM s g d 0 2-1 TIME "
                                + now
                                + " RETRYCOUNT 3 FORCE JUSTID LASTID 2-1",
                        "EXEC");
        assertThat(logOf("XCLAIM", "s", "g", "d", "0", "2", "LASTID", "7-0"))
                .containsExactly("0: XGROUP SETID s g 7-0 ENTRIESREAD 2");
        assertThat(logOf("XACK", "s", "g", "2-1", "9-9")).containsExactly("0: XACK s g 2-1 9-9");
    }

    @Test
    void
            givenReadsAndClaimsThatDeliverNothingNew_whenTheLogIsReplayed_thenConsumersAndCountsAreEqual() {
        harness.takeLog();
        for (String command :
                List.of(
                        "XADD s 1-1 f v",
                        "XGROUP CREATE s g 0",
                        "XREADGROUP GROUP g reader STREAMS s >",
                        "XREADGROUP GROUP g reader STREAMS s 0",
                        "XREADGROUP GROUP g idle STREAMS s >",
                        "XCLAIM s g claimer 999999 1-1",
                        "XAUTOCLAIM s g sweeper 999999 0")) {
            harness.call(client, command.split(" ", -1));
        }

        try (var replica = new CommandHarness(false)) {
            Client link = replica.client();
            replica.nowMs = harness.nowMs;
            for (String line : harness.takeLog()) {
                replica.call(link, line.replaceFirst("^0: ", "").split(" ", -1));
                // A clock that is set back must not make the next XCLAIM skip its entry.
                replica.nowMs--;
            }
            replica.nowMs = harness.nowMs;

            assertThat(replica.call(link, "XINFO", "GROUPS", "s"))
                    .isEqualTo(harness.call(client, "XINFO", "GROUPS", "s"));
            // JUSTID leaves the delivery count as it is, and logs it.
            replica.takeLog();
            replica.call(link, "XCLAIM", "s", "g", "reader", "0", "1-1", "JUSTID");
            assertThat(replica.takeLog()).singleElement().asString().contains(" RETRYCOUNT 2 ");
        }
    }

    @Test
    void givenNoAck_whenReadByANewConsumer_thenItsCreationIsLogged() {
        harness.call(client, "XADD", "s", "1-1", "f", "v");
        harness.call(client, "XGROUP", "CREATE", "s", "g", "0");

        assertThat(logOf("XREADGROUP", "GROUP", "g", "c", "NOACK", "STREAMS", "s", ">"))
                .containsExactly(
                        "MULTI",
                        "0: XGROUP CREATECONSUMER s g c",
                        "0: XGROUP SETID s g 1-1 ENTRIESREAD 1",
                        "EXEC");
    }

    /// Four things are left out. Redis does not log that pending entries were read again. 7.0 creates consumers at other times (`StreamDifferences`). It logs how far a group has read
    /// only for reads without acknowledgement; 7.2 always does, so that replicas have the same counts. And so the two group
    /// commands into transactions differently.
    @Test
    void givenRandomCommands_whenRunOnBothServers_thenTheLogsAreEqual(@TempDir Path folder)
            throws IOException {
        try (var redis =
                        Judge.startOldest(
                                folder,
                                Words.of(
                                        "--appendonly yes --aof-use-rdb-preamble no --auto-aof-rewrite-percentage 0"));
                var theirs = new RespConnection(redis.port())) {
            theirs.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
            var random = new Random(SEED);
            for (int i = 0; i < COMMANDS; i++) {
                List<String> command = StreamGenerator.next(random);
                if (command.stream().anyMatch("entriesread"::equalsIgnoreCase)) {
                    // A node logs this number after lowering it to the entries added, which Redis
                    // 7.0 does not do.
                    continue;
                }
                harness.nowMs = System.currentTimeMillis();
                harness.call(client, command);
                theirs.call(command);
            }
            theirs.call("CONFIG", "SET", "appendfsync", "always");
            theirs.call("SET", "end", "1");
            harness.call(client, "SET", "end", "1");
            List<String> our = comparable(harness.takeLog());
            List<String> their = comparable(LoggedEffectsTest.read(folder));
            int same = 0;
            while (same < Math.min(our.size(), their.size())
                    && our.get(same).equals(their.get(same))) {
                same++;
            }
            assertThat(after(our, same))
                    .as("-Dseed=%d, after %d equal ones", SEED, same)
                    .isEqualTo(after(their, same));
        }
    }

    /// {@return the logged commands around a position}
    private static List<String> after(List<String> log, int place) {
        return log.subList(
                Math.max(0, Math.min(log.size(), place) - 3), Math.min(log.size(), place + 3));
    }

    private static List<String> comparable(List<String> log) {
        List<String> kept = new ArrayList<>();
        for (String line : LoggedEffectsTest.withoutTimes(log)) {
            if (!line.equals("MULTI")
                    && !line.equals("EXEC")
                    && !(line.startsWith("0: XCLAIM ") && !line.contains(" RETRYCOUNT "))
                    && !line.matches("(?is)0: XGROUP (CREATE|DEL)CONSUMER .*")
                    && !line.matches("(?is)0: XGROUP SETID .* ENTRIESREAD .*")) {
                kept.add(line);
            }
        }
        return kept;
    }
}
