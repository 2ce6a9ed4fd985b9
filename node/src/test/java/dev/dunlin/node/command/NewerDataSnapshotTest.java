// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.store.keyspace.Defragmenter;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Arrays, idempotent ids and released entries change and move in memory while a snapshot is written. The file must have them as they were at its cut.
class NewerDataSnapshotTest {
    private static final SnapshotForm FORM = SnapshotFiles.form(DataFormat.REDIS_8_8);
    private static final int ROUNDS = Repetition.of(4, 100);

    @Test
    void givenRandomWritesAndDefragmentation_whenASnapshotRunsMeanwhile_thenItHasTheDataOfItsCut()
            throws IOException {
        var random = new Random(Seeds.LONG_RUN);
        try (var node = new CommandHarness(false)) {
            Client client = node.client();
            var defragmenter = new Defragmenter(node.keyspace);
            for (int round = 0; round < ROUNDS; round++) {
                // Enough nodes for each array to be written in slices.
                node.call(
                        client,
                        "EVAL",
                        "for i = 0, 9000 do redis.call('arset', 'a' .. i % 3, i % 4001, i .. ' value of some length') end",
                        "0");
                write(node, client, random, 500);
                List<String> atCut = content(node, client);
                KeyspaceSnapshot snapshot =
                        KeyspaceSnapshot.begin(node.keyspace, FORM, 0, () -> {});
                var file = new ByteArrayOutputStream();
                while (!snapshot.ended()) {
                    write(node, client, random, 10);
                    if (!defragmenter.isRunning()) {
                        defragmenter.begin();
                    }
                    defragmenter.step(1 + random.nextInt(60));
                    ByteBuf slice = requireNonNull(snapshot.next(4096));
                    file.writeBytes(ByteBufUtil.getBytes(slice));
                    slice.release();
                }
                snapshot.close();
                List<String> beforeMoves = content(node, client);
                defragmenter.step(Integer.MAX_VALUE);

                assertThat(loaded(file.toByteArray()))
                        .as("-Dseed=%d", Seeds.LONG_RUN)
                        .isEqualTo(atCut);
                assertThat(content(node, client)).isEqualTo(beforeMoves);
            }
            defragmenter.end();
            node.call(client, "FLUSHALL");
            assertThat(node.keyspace.redis88Data().exists()).isFalse();
        }
    }

    private static void write(CommandHarness node, Client client, Random random, int commands) {
        for (int i = 0; i < commands; i++) {
            node.call(
                    client,
                    switch (random.nextInt(4)) {
                        case 0 -> LaterStreamGenerator.idempotent(random);
                        case 1 -> LaterStreamGenerator.released(random);
                        default -> ArrayGenerator.next(random);
                    });
        }
        node.log.clear();
    }

    private static List<String> content(CommandHarness node, Client client) {
        List<String> lines = new ArrayList<>();
        for (Reply name : node.call(client, "KEYS", "*").elements()) {
            String key = name.string();
            Reply value =
                    node.call(
                            client,
                            DifferentialRun.content(node.call(client, "TYPE", key).text(), key));
            lines.add(
                    key
                            + " "
                            + node.call(client, "ARNEXT", key)
                            + " "
                            + StreamDifferences.withoutUnused(
                                    value, new Reply('*', "", List.of())));
        }
        return lines.stream().sorted().toList();
    }

    private static List<String> loaded(byte[] file) throws IOException {
        try (var node = new CommandHarness(false)) {
            var loader = new KeyspaceLoader(node.keyspace, node.context.values());
            SnapshotFiles.load(file, loader, RdbLimits.DEFAULT, 10_000, 100);
            return content(node, node.client());
        }
    }
}
