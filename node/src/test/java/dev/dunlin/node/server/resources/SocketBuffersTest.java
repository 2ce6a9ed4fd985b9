// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class SocketBuffersTest {
    private static final int MIB = 1 << 20;
    private static final int READERS = 16;

    @TempDir private Path dir;

    /// {@return what the kernel holds for the peers of a port to read}
    private static long unsentBytes(int port) throws IOException {
        long bytes = 0;
        for (String table : List.of("tcp", "tcp6")) {
            Path file = Path.of("/proc/net", table);
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                String[] fields = line.strip().split("\\s+", -1);
                if (fields[1].endsWith(":%04X".formatted(port))) {
                    bytes += Long.parseLong(fields[4].substring(0, 8), 16);
                }
            }
        }
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"epoll", "io_uring", "nio"})
    void givenAMemoryLimit_whenManyReadersStall_thenTheKernelHoldsLittleForEach(String transport)
            throws IOException {
        List<RawConnection> clients = new ArrayList<>();
        try (var node =
                ServerProcess.standalone(
                        List.of("-Xmx64m", "-Ddunlin.memoryLimit=256m"),
                        dir,
                        "--io-transport " + transport)) {
            node.ask("SETRANGE", "long", Integer.toString(2 * MIB), "x");
            while (clients.size() < 2 * READERS) {
                clients.add(new RawConnection(node.port()));
                assertThat(clients.getLast().call("PING")).startsWith("+PONG");
            }

            for (RawConnection reader : clients.subList(READERS, 2 * READERS)) {
                assertThat(reader.send("GET long\r\n").hasReplyWithin(30_000)).isTrue();
            }

            assertThat(unsentBytes(node.port())).isBetween(1L, READERS * MIB / 2L);
        } finally {
            clients.forEach(RawConnection::close);
        }
    }
}
