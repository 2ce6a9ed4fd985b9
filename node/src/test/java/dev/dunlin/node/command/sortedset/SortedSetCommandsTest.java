// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Judge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sorted sets, in cases that random commands reach too rarely.
class SortedSetCommandsTest {

    @Test
    void givenMinusZeroes_whenARangeIsStored_thenTheyAreKeptWhereRedisKeepsThem(
            @TempDir Path folder) throws IOException {
        try (var redis = Judge.startOldest(folder);
                var theirs = new RespConnection(redis.port());
                var ours = new CommandHarness(false)) {
            Client client = ours.client();
            for (List<String> command : storedRanges()) {
                assertThat(ours.call(client, command))
                        .as("%s", command)
                        .isEqualTo(theirs.call(command));
            }
        }
    }

    @Test
    void givenUnequalScores_whenARangeOfMembersIsWritten_thenTheLogGivesTheSameInAnotherEncoding() {
        for (String write :
                List.of(
                        "ZREMRANGEBYLEX z - [m1",
                        "ZRANGESTORE z z - [m1 BYLEX",
                        "ZRANGESTORE z z [m1 + BYLEX",
                        "ZRANGESTORE z z [m1 - BYLEX REV LIMIT 1 1")) {
            try (var primary = new CommandHarness(false);
                    var replica = new CommandHarness(false)) {
                for (String command :
                        List.of(
                                "CONFIG SET zset-max-listpack-entries 0",
                                "ZADD z 2 m2 3 f3",
                                write)) {
                    primary.call(primary.client(), command.split(" ", -1));
                }
                for (String logged : primary.takeLog()) {
                    replica.call(replica.client(), logged.substring("0: ".length()).split(" ", -1));
                }

                assertThat(replica.call(replica.client(), "ZRANGE", "z", "0", "-1"))
                        .as(write)
                        .isEqualTo(primary.call(primary.client(), "ZRANGE", "z", "0", "-1"));
            }
        }
    }

    private static List<List<String>> storedRanges() {
        List<List<String>> commands = new ArrayList<>();
        for (String last : List.of("z", "z".repeat(65))) {
            for (int elements : List.of(2, 127, 128, 129)) {
                commands.add(List.of("DEL", "source"));
                // Only the large encoding stores -0.
                commands.add(List.of("CONFIG", "SET", "zset-max-listpack-entries", "0"));
                for (int i = 1; i < elements; i++) {
                    commands.add(List.of("ZADD", "source", "-0", "%03d".formatted(i)));
                }
                commands.add(List.of("ZADD", "source", "-0", last));
                commands.add(List.of("CONFIG", "SET", "zset-max-listpack-entries", "128"));
                commands.add(List.of("ZRANGESTORE", "target", "source", "0", "-1"));
                commands.add(List.of("ZRANGE", "target", "0", "-1", "WITHSCORES"));
                commands.add(List.of("ZRANGESTORE", "target", "source", "0", "0", "BYSCORE"));
                commands.add(List.of("ZRANGE", "target", "0", "-1", "WITHSCORES"));
                commands.add(List.of("ZRANGESTORE", "target", "source", "-", "+", "BYLEX", "REV"));
                commands.add(List.of("ZRANGE", "target", "0", "-1", "WITHSCORES"));
            }
        }
        return commands;
    }
}
