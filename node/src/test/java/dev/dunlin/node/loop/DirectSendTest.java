// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
@EnabledOnOs(OS.LINUX)
class DirectSendTest {
    private final Random random = new Random(1);
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    @TempDir private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void givenTls_whenDirectAndQueuedWritesFillTheSocket_thenThePeerDecryptsAllInOrder(
            String protocol) throws Exception {
        try (var pair = new SocketPair(Transport.EPOLL)) {
            SSLSocket peer = handshake(pair, protocol);
            DirectSend direct = pair.onLoop(() -> new DirectSend(pair.channel));
            for (int round = 0; round < 3; round++) {
                sent.reset();
                assertThat(pair.onLoop(() -> fill(pair, direct))).as("direct writes").isPositive();
                assertThat(peer.getInputStream().readNBytes(sent.size()))
                        .isEqualTo(sent.toByteArray());
            }
        }
    }

    /// {@return how many writes the socket took at once}
    private int fill(SocketPair pair, DirectSend direct) {
        assertThat(direct.takesPieces()).as("they would not be encrypted").isFalse();
        pair.channel.write(next(10));
        assertThat(send(pair, direct, 10)).as("behind an unflushed write").isFalse();
        int writes = 0;
        while (send(pair, direct, 1 + random.nextInt(16 * 1024))) {
            writes++;
        }
        send(pair, direct, 10);
        send(pair, direct, 50_000);
        return writes;
    }

    private boolean send(SocketPair pair, DirectSend direct, int length) {
        ByteBuf bytes = next(length);
        if (direct.trySend(bytes)) {
            bytes.release();
            return true;
        }
        pair.channel.writeAndFlush(bytes);
        return false;
    }

    private ByteBuf next(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        sent.writeBytes(bytes);
        return BufferMemory.required(length).writeBytes(bytes);
    }

    private SSLSocket handshake(SocketPair pair, String protocol) throws Exception {
        Path key = dir.resolve("key");
        Path certificate = dir.resolve("certificate");
        Programs.output(
                "",
                "openssl",
                Words.of(
                        "req -x509 -nodes -subj /CN=test -newkey rsa:2048 -keyout {} -out {}",
                        key,
                        certificate));
        var server =
                SslContextBuilder.forServer(certificate.toFile(), key.toFile())
                        .sslProvider(SslProvider.OPENSSL)
                        .protocols(protocol)
                        .build();
        var handler = new SslHandler(server.newEngine(pair.channel.alloc()));
        handler.setHandshakeTimeout(SocketPair.WAIT_SECONDS, TimeUnit.SECONDS);
        pair.onLoop(() -> pair.channel.pipeline().addLast(handler));
        var client =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(certificate.toFile())
                                .build();
        var peer =
                (SSLSocket)
                        client.context()
                                .getSocketFactory()
                                .createSocket(pair.peer, "test", 0, true);
        peer.startHandshake();
        handler.handshakeFuture().sync();
        return peer;
    }
}
