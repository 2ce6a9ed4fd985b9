// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lists on a node and on a real server, with either as the other's replica; and lists copied with DUMP and RESTORE.
@Tag("long-run")
class ListReplicationTest extends ReplicationContract {
    private static final int COMMANDS = Repetition.of(1000, 3000);
    private static final int LONG_LIST = 30_000;

    @Override
    void replicate(RespConnection primary) throws IOException {
        RespConnection replica = both.other(primary);
        var random = new Random(SEED);
        for (int i = 0; i < LONG_LIST; i += 100) {
            List<String> push = new ArrayList<>(List.of("RPUSH", "long"));
            for (int j = 0; j < 100; j++) {
                push.add("element" + (i + j));
            }
            primary.call(push);
        }
        load(primary, random);
        both.replicate(primary);
        // Change the list while the copy is being made and sent.
        for (int i = 0; i < 200; i++) {
            primary.call("LSET", "long", "" + random.nextInt(LONG_LIST), "changed" + i);
            primary.call("LINSERT", "long", "BEFORE", "element" + (i * 100 + 5), "inserted");
        }
        load(primary, random);
        both.awaitSameData(primary, SEED);
        assertThat(replica.call("LLEN", "long")).isEqualTo(primary.call("LLEN", "long"));
    }

    private static void load(RespConnection primary, Random random) throws IOException {
        for (int i = 0; i < COMMANDS; i++) {
            primary.call(ListGenerator.next(random));
        }
    }

    @Test
    void givenListsOfAllForms_whenDumpedAndRestoredOnTheOtherServer_thenTheyAreTheSame()
            throws IOException {
        var random = new Random(SEED);
        for (String size : List.of("-2", "-1", "3", "-5")) {
            ours.call("CONFIG", "SET", "list-max-listpack-size", size);
            theirs.call("CONFIG", "SET", "list-max-listpack-size", size);
            for (RespConnection from : List.of(ours, theirs)) {
                RespConnection to = both.other(from);
                from.call("FLUSHALL");
                load(from, random);
                for (String key : List.of("l0", "l1", "l2", "l3", "l4", "large", "plain")) {
                    if (from.call("TYPE", key).text().equals("list")) {
                        copy(key, from, to);
                    }
                }
            }
        }
    }
}
