// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random commands of all types run before, while and after a replica attaches. A node of ours and redis-server, with either as
/// the other's replica, must hold the same data in the end.
@Tag("long-run")
class AllTypesReplicationTest {
    private static final int COMMANDS = Repetition.of("replication.commands", 3000, 8000);
    private static final long SEED = Seeds.LONG_RUN;

    /// Without places, because stored distances differ in the last digit, as `KnownDifferences` says,
    /// and each server computes its own.
    private static final List<CommandGenerator> FAMILIES =
            List.of(
                    CommandGenerator.STRINGS,
                    CommandGenerator.HASHES,
                    CommandGenerator.LISTS,
                    CommandGenerator.SETS,
                    CommandGenerator.SORTED_SETS,
                    CommandGenerator.STREAMS,
                    CommandGenerator.BITMAPS,
                    CommandGenerator.HYPER_LOG_LOGS);

    /// Both can make a sparse HyperLogLog dense without replicating that, in Redis as here.
    private static final Set<String> NOT_REPLICATED = Set.of("PFDEBUG", "CONFIG");

    /// The error for a HyperLogLog that other commands have damaged. When PFADD finds the damaged part, redis-server keeps what
    /// it has added so far but does not replicate it, so such a value must be deleted.
    private static final String CORRUPT = "-INVALIDOBJ";

    @TempDir private Path folder;

    @Test
    void givenANode_whenRedisReplicatesIt_thenBothHoldTheSame() throws Exception {
        try (var both = NodeAndRedis.start(folder)) {
            replicate(both, both.ours, false);
        }
    }

    @Test
    void givenRedis_whenANodeReplicatesIt_thenBothHoldTheSame() throws Exception {
        try (var both = NodeAndRedis.start(folder)) {
            replicate(both, both.theirs, true);
            assertThat(both.ours.call("INFO", "stats").toString())
                    .as("no command of the primary has failed")
                    .contains("unexpected_error_replies:0");
        }
    }

    /// @param losesHalves whether the primary does not replicate half a command; see [#CORRUPT]
    private static void replicate(NodeAndRedis both, RespConnection primary, boolean losesHalves)
            throws IOException {
        for (RespConnection each : List.of(both.ours, both.theirs)) {
            // Strings of 512 MB take too long to compare.
            each.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
        }
        var random = new Random(SEED);
        load(primary, random, losesHalves);
        both.replicate(primary);
        load(primary, random, losesHalves);
        both.awaitSameData(primary, SEED);
        load(primary, random, losesHalves);
        both.awaitSameData(primary, SEED);
        assertThat(primary.call("DBSIZE").integer()).isPositive();
    }

    /// {@return whether it is a BITFIELD that may extend the string without changing a field, which
    /// redis-server 7.0 does not replicate}
    private static boolean growsUnseen(List<String> command) {
        return command.getFirst().equals("BITFIELD")
                && command.stream().anyMatch("fail"::equalsIgnoreCase);
    }

    private static void load(RespConnection primary, Random random, boolean losesHalves)
            throws IOException {
        for (int i = 0; i < COMMANDS; i++) {
            List<String> command = FAMILIES.get(random.nextInt(FAMILIES.size())).next(random);
            if (!NOT_REPLICATED.contains(command.getFirst()) && !growsUnseen(command)) {
                var reply = primary.call(command);
                if (losesHalves && reply.toString().startsWith(CORRUPT)) {
                    primary.call("DEL", command.get(1));
                }
            }
        }
    }
}
