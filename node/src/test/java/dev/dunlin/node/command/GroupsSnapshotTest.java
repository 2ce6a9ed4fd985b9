// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumer groups and idempotent ids change while a snapshot writes them in slices. The model is a second node that stops at the cut.
class GroupsSnapshotTest {
    private static final int ENTRIES = 1200;
    private static final int PRODUCERS = 40;
    private static final int IDS = 12;
    private static final int SLICE_BYTES_MAX = 80 << 10;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 9000 do redis.call('xadd', 's0', i, 'f', 1) end redis.call('xreadgroup', 'group', 'g0', 'c', 'streams', 's0', '>')",
                "for i = 1, 6000 do redis.call('xgroup', 'createconsumer', 's0', 'g0', 'consumer' .. i) end",
                "for i = 1, 6000 do redis.call('xgroup', 'create', 's0', 'group' .. i, 0) end",
                "for i = 1, 6000 do redis.call('xadd', 's0', 'idmp', 'p' .. i, 'i1', '*', 'f', 1) end",
                "redis.call('xgroup', 'createconsumer', 's0', 'g0', string.rep('n', 200000))"
            })
    void
            givenMuchBehindTheNodesOfAStream_whenItIsDeletedDuringASnapshot_thenItIsWrittenInShortSlices(
                    String script) throws IOException {
        try (var node = new Server()) {
            node.call("XGROUP CREATE s0 g0 0 MKSTREAM");
            assertThat(
                            node.harness
                                    .call(node.client, "EVAL", script + " return 'done'", "0")
                                    .string())
                    .isEqualTo("done");
            List<Reply> atCut = node.content();
            KeyspaceSnapshot snapshot = node.begin();
            node.call("DEL s0");

            byte[] file = write(snapshot, () -> node.harness.keyspace.reclaim(1000));

            try (var loaded = new Server()) {
                loaded.load(file);
                assertThat(loaded.content()).isEqualTo(atCut);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenRandomWritesBetweenSlices_whenLoadedBack_thenTheGroupsAreThoseOfTheCut(
            boolean redis88) {
        Seeds.forEach(
                Repetition.of("snapshot.seeds", 3, 200),
                random -> {
                    try (var node = new Server();
                            var model = new Server();
                            var loaded = new Server()) {
                        long seed = random.nextLong();
                        node.fill(new Random(seed), redis88);
                        model.fill(new Random(seed), redis88);
                        KeyspaceSnapshot snapshot = node.begin();
                        // A snapshot need not see an expiry in a stream that it has not reached.
                        node.call("XADD s0 * f 1");
                        node.call("XADD s1 * f 1");
                        int writesMax = 2 << random.nextInt(5);

                        loaded.load(
                                write(
                                        snapshot,
                                        () -> {
                                            node.change(random, random.nextInt(writesMax), true);
                                            node.disrupt(random);
                                        }));

                        loaded.harness.nowMs = model.harness.nowMs;
                        assertThat(loaded.content()).isEqualTo(model.content());
                        assertThat(loaded.hiddenContent()).isEqualTo(model.hiddenContent());
                        abandonAnother(node, random);
                    }
                });
    }

    /// Closing the harness then finds any leak.
    private static void abandonAnother(Server node, Random random) {
        node.fill(random, true);
        KeyspaceSnapshot snapshot = node.begin();
        for (int i = random.nextInt(50); i > 0 && !snapshot.ended(); i--) {
            requireNonNull(snapshot.next(100)).release();
            node.change(random, 10, true);
            node.disrupt(random);
        }
        snapshot.close();
        while (snapshot.needsSweep() || !node.harness.keyspace.reclaim(100)) {
            snapshot.sweep();
        }
        assertThat(node.harness.keyspace.keptBytes()).isZero();
    }

    private static byte[] write(KeyspaceSnapshot snapshot, Runnable betweenSlices) {
        var file = new ByteArrayOutputStream();
        try (snapshot) {
            while (!snapshot.ended()) {
                betweenSlices.run();
                ByteBuf slice = requireNonNull(snapshot.next(100));
                byte[] bytes = ByteBufUtil.getBytes(slice);
                slice.release();
                assertThat(bytes.length).isLessThan(SLICE_BYTES_MAX);
                file.writeBytes(bytes);
            }
        }
        return file.toByteArray();
    }

    private static final class Server implements AutoCloseable {
        final CommandHarness harness = new CommandHarness(false);
        final Client client = harness.client();

        Reply call(String line) {
            harness.log.clear();
            return harness.call(client, line.split(" ", -1));
        }

        KeyspaceSnapshot begin() {
            return KeyspaceSnapshot.begin(
                    harness.keyspace, SnapshotFiles.form(DataFormat.COMMON), 0, () -> {});
        }

        void load(byte[] file) throws IOException {
            var loader = new KeyspaceLoader(harness.keyspace, harness.context.values());
            SnapshotFiles.load(file, loader, RdbLimits.DEFAULT, 10_000, 100);
        }

        void fill(Random random, boolean redis88) {
            for (String key : List.of("s0", "s1")) {
                for (int i = 1; i <= ENTRIES; i++) {
                    call("XADD " + key + " " + i + " f 1");
                }
                for (int i = 0; i < 3; i++) {
                    call("XGROUP CREATE " + key + " g" + i + " 0");
                    call("XREADGROUP GROUP g" + i + " c0 COUNT 700 STREAMS " + key + " >");
                }
            }
            change(random, 1000, redis88);
        }

        void change(Random random, int commands, boolean redis88) {
            for (int i = 0; i < commands; i++) {
                harness.nowMs++;
                call(command(random, redis88));
            }
        }

        private static String command(Random random, boolean redis88) {
            String key = " s" + random.nextInt(2);
            String group = " g" + random.nextInt(4);
            String consumer = " c" + random.nextInt(30);
            String id = " " + (1 + random.nextInt(ENTRIES));
            return switch (random.nextInt(redis88 ? 15 : 10)) {
                case 0 -> "XACK" + key + group + id;
                case 1 -> "XREADGROUP GROUP" + group + consumer + " COUNT 5 STREAMS" + key + " >";
                case 2 -> "XREADGROUP GROUP" + group + consumer + " COUNT 5 STREAMS" + key + id;
                case 3 -> "XCLAIM" + key + group + consumer + " 0" + id + " FORCE";
                case 4 -> "XAUTOCLAIM" + key + group + consumer + " 0" + id + " COUNT 5";
                case 5 -> "XGROUP SETID" + key + group + id;
                case 6 -> "XGROUP DELCONSUMER" + key + group + consumer;
                case 7 -> "XGROUP CREATE" + key + group + " 0 MKSTREAM";
                case 8 -> "XDEL" + key + id;
                case 9 -> "XACKDEL" + key + group + " DELREF IDS 1" + id;
                case 10, 11 -> "XNACK" + key + group + " FAIL IDS 1" + id + " FORCE";
                case 12 ->
                        "XREADGROUP GROUP g1" + consumer + " COUNT 1 CLAIM 0 STREAMS" + key + " >";
                default ->
                        "XADD"
                                + key
                                + " IDMP p"
                                + random.nextInt(PRODUCERS)
                                + " i"
                                + random.nextInt(IDS)
                                + " * f 1";
            };
        }

        /// Sometimes removes much at once, or opens a second cut.
        void disrupt(Random random) {
            String key = "s" + random.nextInt(2);
            switch (random.nextInt(400)) {
                case 0 -> call("DEL " + key);
                case 1 -> call("RENAME s0 s1");
                case 2 -> call("XCFGSET " + key + " IDMP-MAXSIZE 2");
                case 3, 4, 5 -> call("XGROUP DESTROY " + key + " g" + random.nextInt(4));
                case 6, 7, 8 -> harness.keyspace.idempotentIds().expire(Long.MAX_VALUE, 20);
                case 9, 10 -> call("DUMP " + key);
                case 11 -> call("COPY " + key + " copy REPLACE");
                default -> harness.keyspace.reclaim(1000);
            }
        }

        List<Reply> content() {
            return List.of(
                    call("XINFO STREAM s0 FULL COUNT 0"), call("XINFO STREAM s1 FULL COUNT 0"));
        }

        /// {@return what only writes show: the order of released entries, and the idempotent ids}
        List<Reply> hiddenContent() {
            List<Reply> replies = new ArrayList<>();
            for (String key : List.of("s0", "s1")) {
                for (int i = 0; i < 4; i++) {
                    replies.add(
                            call(
                                    "XREADGROUP GROUP g"
                                            + i
                                            + " c CLAIM 9999999 STREAMS "
                                            + key
                                            + " >"));
                }
                for (int i = 0; i < PRODUCERS * IDS; i++) {
                    replies.add(
                            call("XADD " + key + " IDMP p" + i / IDS + " i" + i % IDS + " * f 1"));
                }
            }
            return replies;
        }

        @Override
        public void close() {
            harness.close();
        }
    }
}
