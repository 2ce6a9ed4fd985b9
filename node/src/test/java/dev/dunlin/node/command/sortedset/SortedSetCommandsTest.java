// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.testkit.Judge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares sorted sets with a real server's, in cases that random commands reach too rarely.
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
