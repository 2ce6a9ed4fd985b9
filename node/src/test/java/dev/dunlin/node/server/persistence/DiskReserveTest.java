// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static dev.dunlin.node.server.persistence.KeptCopies.copies;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.disk.DiskSpace;
import dev.dunlin.node.server.FaultyDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with 4 MB of data, on a disk of 10 MB of which 6 MB are free. So a copy of the data fits, but not beside the next rewrite.
class DiskReserveTest {
    private static final DiskSpace TIGHT = new DiskSpace(6 << 20, 10 << 20);
    private static final DiskSpace RESERVE_IS_SHORT = new DiskSpace(1, 10 << 20);
    private static final DiskSpace ROOMY = new DiskSpace(1L << 30, 2L << 30);

    @TempDir private Path dir;

    @AutoClose private final Opened<AutoCloseable> open = new Opened<>();
    private final FaultyDisk disk = new FaultyDisk();

    private Node start(DiskSpace space, Object... directives) throws Exception {
        disk.space = space;
        var settings =
                TestNodes.settings(
                        dir.resolve("node"), "save", "", "repl-diskless-sync-delay 0", directives);
        return open.keep(
                TestNodes.ready(Node.start(settings, () -> {}, disk, InstantSource.system())));
    }

    private Node filled(DiskSpace space, Object... directives) throws Exception {
        Node node = start(space, directives);
        assertThat(line(node, "SETRANGE large 4000000 x")).isEqualTo(":4000001");
        return node;
    }

    private static String setAside(Node node, String reason) {
        assertThat(line(node, "SETASIDE SAVE " + reason)).isEqualTo("+OK");
        TestNodes.awaitInfo(node, "set_aside_in_progress", "0");
        return info(node, "set_aside_last_status");
    }

    /// {@return the line that announces the data set; null if the node closes the connection instead}
    private static @Nullable String fullSync(Node node, boolean readsEndMark) throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.setSoTimeout(60_000);
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            String capability = readsEndMark ? "eof" : "psync2";
            socket.getOutputStream()
                    .write(("REPLCONF capa " + capability + "\r\n").getBytes(ISO_8859_1));
            assertThat(in.readLine()).isEqualTo("+OK");
            socket.getOutputStream().write("PSYNC ? -1\r\n".getBytes(ISO_8859_1));
            return in.lines().filter(each -> each.startsWith("$")).findFirst().orElse(null);
        }
    }

    @Test
    void givenNoRoomBesideTheReserve_whenAnOperatorSetsDataAside_thenItIsRefusedUntilThereIsRoom()
            throws Exception {
        Node node = filled(TIGHT);

        assertThat(setAside(node, "by-hand")).isEqualTo("err");
        assertThat(info(node, "set_aside_last_error")).contains("must stay free");
        assertThat(copies(node)).isEmpty();

        disk.space = ROOMY;
        assertThat(setAside(node, "by-hand")).isEqualTo("ok");
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovery", "lost", "replaced"})
    void givenNoRoomBesideTheReserve_whenARecoverySetsDataAside_thenItTakesFromTheReserve(
            String reason) throws Exception {
        Node node = filled(TIGHT);

        assertThat(setAside(node, reason)).isEqualTo("ok");
        assertThat(copies(node)).hasSize(1);
    }

    @Test
    void givenNoRoomBesideTheReserve_whenAReceiverNeedsAFile_thenItsSyncFailsUntilThereIsRoom()
            throws Exception {
        Node node = filled(TIGHT);

        assertThat(fullSync(node, false)).isNull();
        assertThat(line(node, "INFO replication")).contains("snapshot_failed", "must stay free");

        disk.space = ROOMY;
        assertThat(fullSync(node, false)).matches("\\$\\d+");
    }

    @Test
    void givenSyncsFromAFile_whenTheFileWouldTakeTheReserve_thenTheSyncIsDiskless()
            throws Exception {
        Node node = filled(ROOMY, "repl-diskless-sync no");
        assertThat(fullSync(node, true)).matches("\\$\\d+");

        disk.space = TIGHT;

        Await.until(
                "the sync is diskless",
                () -> String.valueOf(fullSync(node, true)).startsWith("$EOF:"));
    }

    @Test
    void givenLessThanTheReserve_whenANodeStartsRewritesAndSyncs_thenNothingIsRefused()
            throws Exception {
        filled(RESERVE_IS_SHORT, "appendonly yes").close();

        Node node = start(RESERVE_IS_SHORT, "appendonly yes");
        assertThat(line(node, "BGREWRITEAOF")).startsWith("+");
        TestNodes.awaitRewritten(node);
        assertThat(info(node, "aof_last_bgrewrite_status")).isEqualTo("ok");

        Node primary =
                open.keep(TestNodes.ready(dir.resolve("primary"), "repl-diskless-sync-delay 0"));
        line(primary, "SETRANGE other 4000000 x");
        TestNodes.follow(node, primary.port());
        assertThat(line(node, "STRLEN other")).isEqualTo(":4000001");
    }
}
