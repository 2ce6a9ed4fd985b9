// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// MIGRATE and RESTORE of values that take many turns of the loop.
class LongValuesTest {
    private static final String[] DEBUG = {
        "enable-debug-command", "yes", "repl-diskless-sync-delay", "0"
    };

    /// Creates a long value of each type, all in slot 3300.
    static final String FILL =
            """
            for i = 1, 2000 do
              local text = string.rep(redis.sha1hex(i), 8)
              redis.call('HSET', '{b}hash', i, text)
              redis.call('HSET', '{b}timed', i, text)
              redis.call('SADD', '{b}set', text)
              redis.call('ZADD', '{b}zset', i / 4, text)
              redis.call('RPUSH', '{b}list', text)
              redis.call('XADD', '{b}stream', i .. '-1', 'f', text)
            end
            redis.call('XGROUP', 'CREATE', '{b}stream', 'g', '0')
            redis.call('HPEXPIREAT', '{b}timed', '9000000000000', 'FIELDS', 1, 7)
            return redis.call('SETRANGE', '{b}string', 3000000, 'end')
            """;

    private static final String KEYS =
            "{b}hash {b}timed {b}set {b}zset {b}list {b}stream {b}string";
    private static final String FIELD_TIME = "HPEXPIRETIME {b}timed FIELDS 2 7 8";

    private static final int SAVES = 30;

    @TempDir private Path dir;

    static String digests(Node node) {
        return line(node, "DEBUG DIGEST-VALUE " + KEYS) + line(node, FIELD_TIME);
    }

    private static String[] migrate(int port) {
        return ("MIGRATE 127.0.0.1 " + port + "  0 60000 KEYS " + KEYS).split(" ", -1);
    }

    @Test
    void givenAllTypes_whenTheyMigrateWhileTheTargetSaves_thenItAndItsReplicaHaveThem()
            throws Exception {
        try (var source = TestNodes.start(dir.resolve("source"), (Object[]) DEBUG);
                var target = TestNodes.start(dir.resolve("target"), (Object[]) DEBUG);
                var replica = TestNodes.start(dir.resolve("replica"), (Object[]) DEBUG);
                var mover = new RawConnection(source.port())) {
            TestNodes.follow(replica, target.port());
            assertThat(mover.call("EVAL", FILL, "0")).isEqualTo(":3000003");
            String digests = digests(source);
            var saves = new AtomicInteger();

            mover.send(
                    "MIGRATE 127.0.0.1 " + target.port() + " \"\" 0 60000 KEYS " + KEYS + "\r\n");
            Await.until(
                    "all have left",
                    120_000,
                    () -> {
                        if (saves.getAndIncrement() < SAVES) {
                            line(target, "BGSAVE");
                        }
                        return line(source, "DBSIZE").equals(":0");
                    });

            assertThat(mover.reply()).isEqualTo("+OK");
            assertThat(line(target, "INFO commandstats")).contains("cmdstat_restore:calls=7,");
            Await.until("the replica has them", () -> digests(replica).equals(digests));
            Await.until("saved and loaded", () -> line(target, "DEBUG RELOAD").equals("+OK"));
            assertThat(digests(target)).isEqualTo(digests).endsWith("[:9000000000000 :-1]");
        }
    }

    @Test
    void givenAllTypes_whenTheyMigrateToRedisAndBack_thenFieldTtlsAreLostOnlyOnRequest()
            throws Exception {
        try (var node = TestNodes.start(dir, (Object[]) DEBUG);
                var redis = ServerProcess.standalone(Kind.REDIS, dir)) {
            TestNodes.ask(node, "EVAL", FILL, "0");
            String digests = digests(node);

            assertThat(TestNodes.ask(node, migrate(redis.port())))
                    .startsWith("-ERR The target cannot store the field TTLs of key '{b}timed'");
            assertThat(line(node, "KEYS *")).isEqualTo("[${b}timed]");
            line(node, "CONFIG SET rdb-format common");
            assertThat(TestNodes.ask(node, migrate(redis.port()))).isEqualTo("+OK");
            try (var there = new RawConnection(redis.port())) {
                assertThat(there.call(migrate(node.port()))).isEqualTo("+OK");
            }

            assertThat(line(node, "HPEXPIREAT {b}timed 9000000000000 NX FIELDS 1 7"))
                    .isEqualTo("[:1]");
            assertThat(digests(node)).isEqualTo(digests);
        }
    }

    private static String payload(Consumer<ByteBuf> value) {
        ByteBuf out = Unpooled.buffer();
        value.accept(out);
        DumpPayload.seal(out, 0);
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    @Test
    void givenALongSet_whenItsLastMemberComesTwice_thenTheOldValueStays() throws Exception {
        var encoder = new RdbEncoder(false);
        String payload =
                payload(out -> {
                    encoder.length(out.writeByte(RdbType.SET.code()), 20_001);
                    for (int i = 0; i <= 20_000; i++) {
                        encoder.string(out, i % 20_000);
                    }
                });
        try (var node = TestNodes.start(dir);
                var c = new RawConnection(node.port())) {
            c.call("SET", "k", "old");

            assertThat(c.call("RESTORE", "k", "0", payload, "REPLACE"))
                    .isEqualTo("-ERR Bad data format");

            assertThat(c.call("GET", "k")).isEqualTo("$old");
        }
    }

    @Test
    void givenARestoreOfManySlices_whenItHasRun_thenItIsOneLargeRequest() throws Exception {
        String payload =
                payload(out -> {
                    new RdbEncoder(false).length(out.writeByte(RdbType.STRING.code()), 3 << 20);
                    out.writeZero(3 << 20);
                });
        try (var node = TestNodes.start(dir);
                var c = new RawConnection(node.port())) {
            assertThat(c.call("RESTORE", "k", "0", payload)).isEqualTo("+OK");

            assertThat(c.call("COMMANDLOG", "LEN", "large-request")).isEqualTo(":1");
            assertThat(c.call("INFO", "commandstats")).contains("cmdstat_restore:calls=1,");
        }
    }

    private static String restore(RawConnection c, String key, Consumer<ByteBuf> value) {
        return c.call("RESTORE", key, "0", payload(value));
    }

    /// Appends a compressed string of `1 + 264 * repeats` bytes.
    private static void compressed(ByteBuf out, int repeats) {
        out.writeByte(0xc3)
                .writeByte(0x80)
                .writeInt(2 + 3 * repeats)
                .writeByte(0x80)
                .writeInt(1 + 264 * repeats)
                .writeShort('x');
        for (int i = 0; i < repeats; i++) {
            out.writeMedium(0xe0ff00);
        }
    }

    @SystemTest
    @Test
    void givenASmallHeap_whenCompressedStringsAreLonger_thenTheyAreStoredUpToTheBulkLimit()
            throws Exception {
        try (var node = withSmallHeap("256m");
                var c = new RawConnection(node.port())) {
            assertThat(restore(c, "string", out -> compressed(out.writeByte(0), 200_000)))
                    .isEqualTo("+OK");
            assertThat(
                            restore(
                                    c,
                                    "list",
                                    out -> compressed(out.writeByte(1).writeByte(1), 100_000)))
                    .isEqualTo("+OK");
            assertThat(restore(c, "beyond", out -> compressed(out.writeByte(0), 2_100_000)))
                    .isEqualTo("-ERR Bad data format");
            assertThat(c.call("STRLEN", "string")).isEqualTo(":52800001");
        }
    }

    @SystemTest
    @Test
    void givenASmallHeap_whenAScriptGetsMoreArgumentsThanFit_thenItIsRefusedAndTheClientStays()
            throws Exception {
        try (var node = withSmallHeap("1g");
                var c = new RawConnection(node.port())) {
            c.call(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=l\nredis.register_function('f', function() return 1 end)");
            for (String[] call : new String[][] {{"EVAL", "return 1", "0"}, {"FCALL", "f", "0"}}) {
                String[] tooLong = Arrays.copyOf(call, 100);
                Arrays.fill(tooLong, call.length, tooLong.length, "x".repeat(500_000));

                assertThat(c.call(tooLong)).isEqualTo("-ERR not enough memory");
                assertThat(c.call(call)).isEqualTo(":1");
            }
        }
    }

    @SystemTest
    @Test
    void givenASmallHeap_whenASliceNeedsMoreAfterItsFirstWrite_thenItIsRefusedAndTheNodeStays()
            throws Exception {
        String slice =
                SlicedMigrationTest.operation("HSET", "f", "v")
                        + SlicedMigrationTest.operation(
                                "HPEXPIREAT", "4000000000000", "FIELDS", "1", "x".repeat(24 << 20));
        try (var node =
                        ServerProcess.standalone(
                                ServerProcess.memory("32m", "1g"), dir, "--appendonly yes");
                var c = new RawConnection(node.port())) {
            Await.until(
                    "it has loaded",
                    () -> c.call("RESTORE", "k", "0", "", "SLICE", "BEGIN").equals("+OK"));
            assertThat(c.call("RESTORE", "k", "0", slice, "SLICE", "ADD")).contains("DUNLIN_HEAP");
            assertThat(c.call("DBSIZE")).isEqualTo(":0");
        }
    }

    private ServerProcess withSmallHeap(String directMemory) throws Exception {
        return ServerProcess.standalone(ServerProcess.memory("48m", directMemory), dir);
    }
}
