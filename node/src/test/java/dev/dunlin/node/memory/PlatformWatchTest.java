// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformWatchTest {
    private static final long MIB = 1 << 20;

    @TempDir private Path root;

    private final MemoryBudget budget =
            new MemoryBudget(
                    new BudgetRules(2048 * MIB, 256 * MIB),
                    true,
                    new NettyPool(),
                    () -> 0,
                    () -> 0);

    private void write(String file, Object text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text + "\n");
    }

    @BeforeEach
    void layOutAPod() throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", 2048 * MIB);
        write("sys/fs/cgroup/memory.stat", "anon 1288490188\nsock 0");
    }

    private PlatformWatch watch() throws Exception {
        return new PlatformWatch(
                ProcessLimit.read(null, List.of("-Ddunlin.memoryLimit=2048m"), root), budget, root);
    }

    @Test
    void givenVersion2_whenItCountsSocketBuffers_thenTheyAreNotUsable() throws Exception {
        try (var watch = watch()) {
            write(
                    "sys/fs/cgroup/memory.stat",
                    "anon 1288490188\npercpu 960\nsock 84934656\nvmalloc 0");

            watch.poll();
            budget.tick();

            assertThat(budget.usableBytes() / MIB).isEqualTo(1600 - (81 - 32));
        }
    }

    @Test
    void givenAGroupWithAHigherLimit_whenOtherProgramsFillItsSockets_thenTheyDoNotCount()
            throws Exception {
        write("sys/fs/cgroup/memory.max", 16_384 * MIB);
        write("sys/fs/cgroup/memory.stat", "sock " + 900 * MIB);
        try (var watch = watch()) {
            watch.poll();
            budget.tick();

            assertThat(budget.usableBytes() / MIB).isEqualTo(1600);
        }
    }

    @Test
    void givenARunningNode_whenItsPodShrinks_thenTheBudgetFollows() throws Exception {
        try (var watch = watch()) {
            write("sys/fs/cgroup/memory.max", 1024 * MIB);

            watch.poll();
            budget.tick();

            assertThat(budget.usableBytes() / MIB).isEqualTo(1024 - 88 - 128 - 32);
        }
    }

    @Test
    void givenAReaderThatHasStalled_whenSocketsAreMeasured_thenItsBytesAreFound() throws Exception {
        Needs.linux();
        try (var sockets = new SocketMemory();
                var server =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var writer = SocketChannel.open(server.getLocalAddress());
                var _ = server.accept()) {
            writer.configureBlocking(false);
            long written = writer.write(ByteBuffer.allocate(1 << 20));

            assertThat(sockets.measure()).isGreaterThanOrEqualTo(written);
        }
    }
}
