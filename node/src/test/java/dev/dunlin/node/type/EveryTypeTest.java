// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import static dev.dunlin.node.type.TypeSample.ALL;
import static dev.dunlin.node.type.TypeSample.LONG_PAD_BYTES;
import static dev.dunlin.node.type.TypeSample.PAD_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes every [TypeSample] through everything that handles keys of any type. `EveryTypeCopiedTest`
/// in `cli` takes them through a backup and a standby.
///
/// Each test ends with a check for leaks.
@CheckedNodes
class EveryTypeTest {
    private static final String[] DIRECTIVES = {
        "enable-debug-command yes",
        "repl-diskless-sync-delay 0",
        "activedefrag no",
        "cluster-node-timeout 120000",
        "save",
        ""
    };

    @TempDir private Path folder;
    @AutoClose private Node node;
    @AutoClose private RespConnection client;
    private long emptyBytes;

    @BeforeEach
    void start() throws Exception {

        node = TestNodes.ready(folder, (Object[]) DIRECTIVES);

        client = new RespConnection(node.port());
        // The first RESTORE creates a table and a heap of field TTLs, which stay.
        call(client, "HSETEX", "k", "EX", "100000", "FIELDS", "1", "f", "v");
        call(client, "RESTORE", "k", "0", call(client, "DUMP", "k"), "REPLACE");
        call(client, "DEL", "k");
        emptyBytes = info("allocator_allocated");
    }

    @AfterEach
    void requireAllFreed() throws IOException {
        call(client, "FLUSHALL");
        Await.until("all memory is freed", () -> info("allocator_allocated") <= emptyBytes);
    }

    @Test
    void givenTheSamples_whenBuilt_thenEachTypeHasEveryEncodingAndALargeValue() throws IOException {
        build(client, PAD_BYTES);

        for (ValueType type : ValueType.values()) {
            var lacking =
                    new ArrayList<>(
                            type.encodings().stream().map(ValueType.Encoding::name).toList());
            List<Long> sizes = new ArrayList<>();
            for (TypeSample sample : ALL.stream().filter(each -> each.type() == type).toList()) {
                assertThat(call(client, "OBJECT", "ENCODING", sample.key()))
                        .as(sample.key())
                        .isEqualTo(sample.encoding());
                lacking.remove(sample.encoding());
                sizes.add(client.call("MEMORY", "USAGE", sample.key(), "SAMPLES", "0").integer());
            }
            assertThat(lacking).as("encodings of %s without a sample", type).isEmpty();
            assertThat(sizes)
                    .as("sizes of %s", type)
                    .anyMatch(bytes -> bytes < 20_000)
                    .anyMatch(bytes -> bytes > 512 << 10);
        }
    }

    @Test
    void givenCopies_whenTheOriginalsChangeAndAreReplacedByThem_thenNothingWasShared()
            throws IOException {
        var built = build(client, PAD_BYTES);
        each("COPY KEY KEY:copy");
        var changed = change(client);

        each("RENAME KEY:copy KEY");

        assertThat(changed.entrySet()).doesNotContainAnyElementsOf(built.entrySet());
        assertThat(digests(client)).isEqualTo(built);
        assertThat(change(client)).isEqualTo(changed);
    }

    @Test
    void givenTtls_whenTheyAreRemovedOrRunOut_thenValuesStayOrGo() throws IOException {
        var built = build(client, PAD_BYTES);
        each("EXPIRE KEY 100000");
        each("PERSIST KEY");
        assertThat(digests(client)).isEqualTo(built);

        each("PEXPIRE KEY 1");

        Await.until("all have expired", () -> info("expired_keys") == ALL.size());
    }

    @Test
    void givenNoMemory_whenKeysAreEvicted_thenAllGo() throws IOException {
        build(client, PAD_BYTES);

        call(client, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "1");

        Await.until("all are evicted", () -> info("evicted_keys") == ALL.size());
    }

    /// This allocator asks for every block to be moved.
    @Test
    void givenDefragmentation_whenItHasMovedTheValues_thenTheyStayAndCanChange()
            throws IOException {
        build(client, PAD_BYTES);
        var changed = change(client);
        each("DEL KEY");
        var built = build(client, PAD_BYTES);

        for (String setting :
                List.of("ignore-bytes 1", "threshold-lower 0", "cycle-max 99", "cycle-min 50")) {
            call(client, ("CONFIG SET active-defrag-" + setting).split(" ", -1));
        }
        call(client, "CONFIG", "SET", "activedefrag", "yes");
        Await.until("all keys have moved", () -> info("active_defrag_key_hits") >= ALL.size());
        Await.until(
                "the pass has ended",
                () ->
                        info("active_defrag_running") == 0
                                || info("active_defrag_key_hits") > ALL.size());

        assertThat(digests(client)).isEqualTo(built);
        assertThat(change(client)).isEqualTo(changed);
    }

    @Test
    void givenDumps_whenRestored_thenValuesAreTheSame() throws IOException {
        var built = build(client, PAD_BYTES);

        for (TypeSample sample : ALL) {
            String payload = call(client, "DUMP", sample.key());
            call(client, "DEL", sample.key());
            call(client, "RESTORE", sample.key(), "0", payload);
        }

        assertThat(digests(client)).isEqualTo(built);
    }

    @Test
    void givenASave_whenValuesChangeAndGoMeanwhile_thenTheFileHasTheOldOnes() throws IOException {
        var built = build(client, LONG_PAD_BYTES);
        var pipeline = new StringBuilder(RespClient.request("BGSAVE"));
        for (TypeSample sample : ALL) {
            pipeline.append(RespClient.request((Object[]) sample.change()));
            pipeline.append(RespClient.request("DEL", sample.key()));
        }

        client.sendRaw(pipeline.toString());
        assertThat(text(client.read())).isEqualTo("Background saving started");
        for (int i = 0; i < 2 * ALL.size(); i++) {
            text(client.read());
        }
        TestNodes.awaitInfo(node, "rdb_bgsave_in_progress", "0");
        call(client, "DEBUG", "RELOAD", "NOSAVE");

        assertThat(digests(client)).isEqualTo(built);
    }

    @Test
    void givenAReplica_whenItSyncsAndFollows_thenItHasTheSame() throws Exception {
        var built = build(client, PAD_BYTES);
        try (Node replica = TestNodes.ready(folder.resolve("replica"), (Object[]) DIRECTIVES);
                var reader = new RespConnection(replica.port())) {
            TestNodes.follow(replica, node.port());
            assertThat(digests(reader)).isEqualTo(built);

            var changed = change(client);
            call(client, "WAIT", "1", "0");

            assertThat(digests(reader)).isEqualTo(changed);
        }
    }

    @Test
    void givenAnotherNode_whenKeysMigrate_thenItHasTheSame() throws Exception {
        var built = build(client, PAD_BYTES);
        try (Node target = TestNodes.ready(folder.resolve("target"), (Object[]) DIRECTIVES);
                var reader = new RespConnection(target.port())) {
            each("MIGRATE 127.0.0.1 " + target.port() + " KEY 0 120000");

            assertThat(digests(reader)).isEqualTo(built);
        }
    }

    @Test
    void givenACluster_whenTheSlotMigrates_thenTheTargetHasTheSame() throws Exception {
        List<Node> nodes = TestNodes.primaries(folder, DIRECTIVES, "0 8191", "8192 16383");
        try (Node target = nodes.getFirst();
                Node source = nodes.getLast();
                var writer = new RespConnection(source.port());
                var reader = new RespConnection(target.port())) {
            var built = build(writer, LONG_PAD_BYTES);

            TestNodes.migrateSlots(source, target, "15891", "15891");
            Await.until("the target has the slot", () -> !reader.call("EXISTS", "{t}").isError());

            assertThat(digests(reader)).isEqualTo(built);
        }
    }

    /// {@return the digests of the new values}
    private static Map<String, String> build(RespConnection at, int padBytes) throws IOException {
        for (TypeSample sample : ALL) {
            for (String[] command : sample.build(padBytes)) {
                call(at, command);
            }
        }
        return digests(at);
    }

    /// {@return the digests of the changed values}
    private static Map<String, String> change(RespConnection at) throws IOException {
        for (TypeSample sample : ALL) {
            call(at, sample.change());
        }
        return digests(at);
    }

    private static Map<String, String> digests(RespConnection at) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (TypeSample sample : ALL) {
            digests.put(
                    sample.key(),
                    at.call("DEBUG", "DIGEST-VALUE", sample.key()).strings().getFirst());
        }
        assertThat(digests).as("keys that exist").doesNotContainValue("0".repeat(40));
        return digests;
    }

    private void each(String command) throws IOException {
        for (TypeSample sample : ALL) {
            call(client, command.replace("KEY", sample.key()).split(" ", -1));
        }
    }

    private long info(String field) {
        return Long.parseLong(TestNodes.info(node, field));
    }

    private static String call(RespConnection at, String... words) throws IOException {
        return text(at.call(words));
    }

    private static String text(Reply reply) {
        assertThat(reply.isError()).withFailMessage(reply::text).isFalse();
        return reply.string();
    }
}
