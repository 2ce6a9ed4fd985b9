// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/// Random commands change sets while a replica attaches. A node of ours and redis-server, with either as the other's replica,
/// must have the same sets in the end.
@Tag("long-run")
class SetReplicationTest extends ReplicationContract {
    private static final int COMMANDS = Repetition.of(2000, 6000);

    @Override
    void replicate(RespConnection primary) throws IOException {
        RespConnection replica = both.other(primary);
        var random = new Random(SEED);
        fill(primary);
        change(primary, random);
        both.replicate(primary);
        change(primary, random);
        replica.awaitLink();
        change(primary, random);
        Await.until(
                "the replica has caught up",
                () -> primary.info("master_repl_offset") == replica.info("slave_repl_offset"));
        assertThat(replica.digest()).as("-Dseed=%d", SEED).isEqualTo(primary.digest());
        assertThat(primary.call("DBSIZE").integer()).isPositive();
    }

    private static void fill(RespConnection primary) throws IOException {
        for (int i = 0; i < 20_000; i += 100) {
            List<String> command = new ArrayList<>(List.of("SADD", "huge"));
            for (int j = i; j < i + 100; j++) {
                command.add("member:" + j);
            }
            primary.call(command);
        }
    }

    private static void change(RespConnection primary, Random random) throws IOException {
        for (int i = 0; i < COMMANDS; i++) {
            List<String> command =
                    switch (random.nextInt(10)) {
                        case 0 -> List.of("SPOP", "s" + random.nextInt(5));
                        case 1 -> List.of("SPOP", "large", "" + random.nextInt(40));
                        case 2 -> List.of("SREM", "huge", "member:" + random.nextInt(20_000));
                        case 3 -> List.of("SPOP", "huge", "" + random.nextInt(4));
                        default -> SetGenerator.next(random);
                    };
            primary.call(command);
        }
    }
}
