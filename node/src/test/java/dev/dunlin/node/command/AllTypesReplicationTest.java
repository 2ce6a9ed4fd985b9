// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/// Random commands of all types run before, while and after a replica attaches. A node of ours and redis-server, with either as
/// the other's replica, must hold the same data in the end.
@Tag("long-run")
class AllTypesReplicationTest extends ReplicationContract {
    private static final int COMMANDS = Repetition.of("replication.commands", 3000, 8000);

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

    @Override
    void replicate(RespConnection primary) throws IOException {
        for (RespConnection each : List.of(ours, theirs)) {
            // Strings of 512 MB take too long to compare.
            each.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
        }
        var random = new Random(SEED);
        load(primary, random);
        both.replicate(primary);
        load(primary, random);
        both.awaitSameData(primary, SEED);
        load(primary, random);
        both.awaitSameData(primary, SEED);
        assertThat(primary.call("DBSIZE").integer()).isPositive();
        if (primary == theirs) {
            assertThat(ours.call("INFO", "stats").toString())
                    .as("no command of the primary has failed")
                    .contains("unexpected_error_replies:0");
        }
    }

    /// {@return whether it is a BITFIELD that may extend the string without changing a field, which
    /// redis-server 7.0 does not replicate}
    private static boolean growsUnseen(List<String> command) {
        return command.getFirst().equals("BITFIELD")
                && command.stream().anyMatch("fail"::equalsIgnoreCase);
    }

    private void load(RespConnection primary, Random random) throws IOException {
        for (int i = 0; i < COMMANDS; i++) {
            List<String> command = FAMILIES.get(random.nextInt(FAMILIES.size())).next(random);
            if (!NOT_REPLICATED.contains(command.getFirst()) && !growsUnseen(command)) {
                var reply = primary.call(command);
                if (primary == theirs && reply.toString().startsWith(CORRUPT)) {
                    primary.call("DEL", command.get(1));
                }
            }
        }
    }
}
