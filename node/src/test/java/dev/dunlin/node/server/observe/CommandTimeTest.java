// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// INFO commandstats charges each command for its own time. Each test compares a trivial command with one that does much work.
class CommandTimeTest {
    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RawConnection c;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        c = new RawConnection(node.port());
    }

    /// A pause of the process can make any command slow, but not every time.
    private void assertFarCheaper(String cheap, String costly, String pipeline) {
        Await.until(
                cheap + " takes a fraction of the time of " + costly,
                () -> {
                    c.call("CONFIG", "RESETSTAT");
                    for (int i = 0; i < 20; i++) {
                        c.send(pipeline).skipReplies((int) pipeline.lines().count());
                    }
                    String stats = c.call("INFO", "commandstats");
                    return 5 * microseconds(stats, cheap) < microseconds(stats, costly);
                });
    }

    private static long microseconds(String stats, String command) {
        return Pattern.compile("cmdstat_" + command + ":calls=\\d+,usec=(\\d+)")
                .matcher(stats)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void givenAPipelinedTransaction_whenItRuns_thenMultiIsNotChargedForTheQueue() {
        assertFarCheaper("multi", "exec", "MULTI\r\n" + "SET a b\r\n".repeat(60) + "EXEC\r\n");
    }

    @Test
    void givenASlowScript_whenItCallsACommand_thenThatIsNotChargedForTheScriptsOwnCode() {
        assertFarCheaper(
                "get", "eval", "EVAL \"for i=1,50000 do end return redis.call('GET','a')\" 0\r\n");
    }

    @Test
    void givenRefusedCommands_whenPipelined_thenTheirNeighbourIsNotChargedForThem() {
        c.call("ACL", "SETUSER", "default", "-keys");
        assertFarCheaper(
                "ping",
                "eval",
                "PING\r\n"
                        + "KEYS *\r\nNOSUCH\r\nGET\r\n".repeat(20)
                        + "EVAL \"for i=1,2000 do end\" 0\r\n");
    }

    @Test
    void givenALargeFastCommand_whenItSharesTheClock_thenSmallOnesAreNotChargedForIt() {
        String members =
                IntStream.range(0, 1500).mapToObj(i -> " member" + i).collect(Collectors.joining());
        assertFarCheaper("ping", "sadd", "SADD s" + members + "\r\nPING\r\n");
    }
}
