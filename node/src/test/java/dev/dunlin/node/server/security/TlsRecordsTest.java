// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that decide which TLS records arrive together.
@SystemTest
class TlsRecordsTest {
    private static final String EPOLL = "--io-transport epoll";
    private static final String TLS_12 = "--tls-protocols TLSv1.2";
    private static final String TLS_13 = "--tls-protocols TLSv1.3";
    private static final String JDK_ENGINE = "--tls-ciphersuites TLS_AES_128_GCM_SHA256";

    private final List<Peer> peers = new ArrayList<>();
    @TempDir private Path dir;
    @AutoClose private TlsServers servers;

    @BeforeEach
    void makeCertificates() throws IOException {
        servers = new TlsServers(dir);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Peer peer : peers) {
            peer.socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_12, TLS_13})
    void givenRecords_whenTheyAreSplitAtAnyByte_thenEachRequestRunsOnce(String protocol)
            throws Exception {
        Peer peer = connected(servers.node(EPOLL, protocol));
        for (int cut = 0, n = 0; cut < 60; cut++) {
            int first = peer.add("INCR n\r\n").unsent.size();
            byte[] all = peer.add("INCR").add(" n\r\n").add("INCR n\r\n").take();
            int at = first + Math.min(cut, all.length - first);
            peer.send(Arrays.copyOf(all, at));
            peer.expect(":" + ++n);
            peer.send(Arrays.copyOfRange(all, at, all.length));
            peer.expect(":" + ++n);
            peer.expect(":" + ++n);
        }
    }

    @Test
    void givenAKeyUpdateBetweenRequests_whenTheyArrive_thenAllAreAnswered() throws Exception {
        Peer peer = connected(servers.node(EPOLL, TLS_13));
        for (int round = 0; round < 3; round++) {
            int before = peer.add("PING\r\n").unsent.size();
            peer.engine.beginHandshake();
            assertThat(peer.add("").unsent.size()).as("with KeyUpdate").isGreaterThan(before);
            peer.add("PING\r\n").flush();
            peer.expect("+PONG");
            peer.expect("+PONG");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_12, TLS_13})
    void givenCloseNotifyAfterARequest_whenTheyArrive_thenItRunsAndTheNodeCloses(String protocol)
            throws Exception {
        var node = servers.node(EPOLL, protocol);
        Peer peer = connected(node).add("SET k v\r\n");
        peer.engine.closeOutbound();

        peer.add("").flush();

        while (!peer.engine.isInboundDone()) {
            peer.readRecord();
        }
        assertThat(peer.socket.getInputStream().read()).isEqualTo(-1);
        assertThat(node.askPlain("GET", "k")).isEqualTo("$v");
    }

    @ParameterizedTest
    @ValueSource(strings = {EPOLL, "--io-transport nio", "--io-transport io_uring", JDK_ENGINE})
    void givenCloseNotifyAfterAPipeline_whenTheyArriveTogether_thenEveryRequestIsAnswered(
            String options) throws Exception {
        var node = servers.node(options, TLS_13, "--appendonly yes", "--appendfsync always");
        int counter = 0;
        for (int requests : List.of(1, 300)) {
            for (boolean withFin : List.of(false, true)) {
                Peer peer = connected(node).add("INCR n\r\n".repeat(requests));
                peer.engine.closeOutbound();

                peer.add("").flush();
                if (withFin) {
                    peer.socket.shutdownOutput();
                }

                for (int i = 0; i < requests; i++) {
                    peer.expect(":" + ++counter);
                }
                peer.readRecord();
                assertThat(peer.engine.isInboundDone()).as("the node's close_notify").isTrue();
            }
        }
    }

    /// TLS 1.3 sends the session tickets with the first reply, and each has the client's certificate.
    @ParameterizedTest
    @ValueSource(strings = {EPOLL, "--io-transport nio"})
    void givenLargeClientCertificates_whenTheFirstReplyIsLong_thenItArrives(String transport)
            throws Exception {
        var node = servers.node(transport, TLS_13);
        for (int kilobytes : List.of(7, 19, 24, 30, 45)) {
            String comment = "-addext nsComment=" + "c".repeat(kilobytes * 1000);
            var sockets = TlsServers.sockets(servers.authority.issueWith("large", comment));
            for (int bytes : List.of(9_000, 16_000, 100_000)) {
                try (var client = new RawConnection(node.tlsPort(), sockets)) {
                    String text = "x".repeat(bytes);
                    assertThat(client.call("ECHO", text))
                            .as("%d kB", kilobytes)
                            .isEqualTo("$" + text);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_12, TLS_13})
    void givenAWrongMac_whenItArrives_thenOnlyEarlierRequestsRunAndTheNodeCloses(String protocol)
            throws Exception {
        var node = servers.node(EPOLL, protocol);
        Peer peer = connected(node);
        int end = peer.add("APPEND k a\r\n").add("APPEND k b\r\n").unsent.size();
        byte[] all = peer.add("APPEND k c\r\n").take();
        all[end - 1] ^= 1;

        peer.send(all);

        assertThatThrownBy(peer::readRecord).hasMessageContaining("bad_record_mac");
        assertThat(peer.socket.getInputStream().read()).isEqualTo(-1);
        assertThat(node.askPlain("GET", "k")).isEqualTo("$a");
    }

    @ParameterizedTest
    @ValueSource(strings = {EPOLL, "--io-transport io_uring", "--io-transport nio"})
    void givenManyHandshakesAtOnce_whenSomeClientsCloseEarly_thenEveryRequestRuns(String transport)
            throws Exception {
        var node = servers.node(transport);
        for (int i = 0; i < 48; i++) {
            peers.add(new Peer(node));
        }
        List<Peer> staying = peers.subList(0, 40);
        for (Peer peer : peers) {
            peer.flush();
            if (!staying.contains(peer)) {
                peer.socket.close();
            }
        }
        for (Peer peer : staying) {
            peer.finishHandshake().add("INCR n\r\n");
        }
        for (Peer peer : staying) {
            peer.flush();
            peer.socket.shutdownOutput();
        }

        try (var plain = new RawConnection(node.port())) {
            Await.until(
                    "all have left",
                    () -> plain.call("INFO", "clients").contains("connected_clients:1\r"));
            assertThat(plain.call("GET", "n")).isEqualTo("$40");
        }
    }

    private Peer connected(TlsServers.Server node) throws IOException {
        var peer = new Peer(node);
        peers.add(peer);
        peer.finishHandshake().add("PING\r\n").flush();
        peer.expect("+PONG");
        return peer;
    }

    /// Collects its records until it is told to send them.
    private static final class Peer {
        private final Socket socket;
        private final SSLEngine engine;
        private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        private final StringBuilder received = new StringBuilder();
        private final ByteBuffer buffer = ByteBuffer.allocate(20_000);

        Peer(TlsServers.Server node) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), node.tlsPort());
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            engine = node.context().createSSLEngine();
            engine.setUseClientMode(true);
            add("");
        }

        /// With TLS 1.3, the last records stay unsent.
        Peer finishHandshake() throws IOException {
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    case NEED_WRAP -> add("");
                    default -> {
                        flush();
                        readRecord();
                    }
                }
            }
            return this;
        }

        Peer add(String text) throws IOException {
            ByteBuffer plain = US_ASCII.encode(text);
            do {
                unsent.write(buffer.array(), 0, engine.wrap(plain, buffer.clear()).bytesProduced());
            } while (plain.hasRemaining() && !engine.isOutboundDone());
            return this;
        }

        byte[] take() {
            byte[] bytes = unsent.toByteArray();
            unsent.reset();
            return bytes;
        }

        void flush() throws IOException {
            send(take());
        }

        void send(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }

        void expect(String line) throws IOException {
            while (received.indexOf("\n") < 0) {
                readRecord();
            }
            assertThat(received).startsWith(line + "\r\n");
            received.delete(0, line.length() + 2);
        }

        void readRecord() throws IOException {
            var in = new DataInputStream(socket.getInputStream());
            var encrypted = ByteBuffer.allocate(buffer.capacity());
            in.readFully(encrypted.array(), 0, 5);
            int length = encrypted.getChar(3);
            in.readFully(encrypted.array(), 5, length);
            engine.unwrap(encrypted.limit(5 + length), buffer.clear());
            received.append(US_ASCII.decode(buffer.flip()));
        }
    }
}
