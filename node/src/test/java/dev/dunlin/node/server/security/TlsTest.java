// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.SslOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSocketFactory;

/// Clients with TLS.
@SystemTest
class TlsTest {
    /// Only the JDK can do this.
    private static final String JDK_ENGINE = "--tls-ciphersuites TLS_AES_256_GCM_SHA384";

    @TempDir private Path dir;
    @AutoClose private TlsServers servers;

    @BeforeEach
    void makeCertificates() throws IOException {
        servers = new TlsServers(dir);
    }

    private String handshake(TlsServers.Server node, Object... options) throws IOException {
        return Programs.output(
                "ACL WHOAMI\r\nQUIT\r\n",
                "openssl",
                "s_client",
                "-ign_eof",
                "-connect",
                "127.0.0.1:" + node.tlsPort(),
                "-cert",
                servers.client.certificate(),
                "-key",
                servers.client.key(),
                List.of(options));
    }

    private static String ping(TlsServers.Server node, Object... options) throws IOException {
        return Programs.output("", "redis-cli", "-p", node.tlsPort(), options, "PING");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--io-transport io_uring",
                "--io-transport epoll",
                "--io-transport nio",
                JDK_ENGINE
            })
    void givenTls_whenPipelinesLargeValuesAndSlowScriptsCome_thenAllAreAnswered(String option)
            throws Exception {
        var node = servers.node(option, "--busy-reply-threshold 10");
        try (var client = node.connect()) {
            String large = "0123456789".repeat(200_000);
            assertThat(client.call("SET", "large", large)).isEqualTo("+OK");
            assertThat(client.call("GET", "large").equals("$" + large)).isTrue();
            client.send("INCR n\r\n".repeat(5000));
            for (int i = 1; i <= 5000; i++) {
                assertThat(client.reply()).isEqualTo(":" + i);
            }
            assertThat(node.askPlain("GET", "n")).isEqualTo("$5000");

            client.send("EVAL 'while true do end' 0\r\n" + "PING\r\n".repeat(1000));
            node.await("-BUSY", "GET", "n");
            assertThat(node.ask("SCRIPT", "KILL")).isEqualTo("+OK");
            assertThat(client.reply()).contains("Script killed");
            for (int i = 0; i < 1000; i++) {
                assertThat(client.reply()).isEqualTo("+PONG");
            }
            assertThat(client.call("QUIT")).isEqualTo("+OK");
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--tls-protocols TLSv1.2", "--tls-protocols TLSv1.3", JDK_ENGINE})
    void givenTlsAuthClients_whenRedisCliConnects_thenItsCertificateDecides(String option)
            throws Exception {
        var node = servers.node(option, "--port 0");
        var none = List.of("--tls", "--cacert", servers.authority.certificate().toString());
        var forged = servers.untrusted().cliOptions();
        assertThat(ping(node, servers.client.cliOptions())).isEqualTo("PONG");
        assertThat(ping(node)).doesNotContain("PONG");
        assertThat(ping(node, none)).doesNotContain("PONG");
        assertThat(ping(node, forged)).doesNotContain("PONG");

        node.ask("CONFIG", "SET", "tls-auth-clients", "optional");
        assertThat(ping(node, none)).isEqualTo("PONG");
        assertThat(ping(node, forged)).doesNotContain("PONG");

        node.ask("CONFIG", "SET", "tls-auth-clients", "no");
        assertThat(ping(node, forged)).isEqualTo("PONG");
        node.await("connected_clients:1\r", "INFO", "clients");
    }

    @Test
    void givenLettuceAndJedis_whenTheyUseMutualTls_thenEachReadsWhatTheOtherWrote()
            throws Exception {
        var node = servers.node();
        // With both native transports on the class path, Lettuce mixes them up.
        System.setProperty("io.lettuce.core.iouring", "false");
        var material = TlsServers.files(servers.client).load();
        JedisSocketFactory sockets =
                () ->
                        Io.get(() ->
                                servers.context
                                        .getSocketFactory()
                                        .createSocket("127.0.0.1", node.tlsPort()));
        try (var jedis =
                        new Jedis(
                                sockets,
                                DefaultJedisClientConfig.builder().timeoutMillis(20_000).build());
                var lettuce =
                        io.lettuce.core.RedisClient.create(
                                "rediss://127.0.0.1:" + node.tlsPort())) {
            lettuce.setOptions(
                    ClientOptions.builder()
                            .sslOptions(
                                    SslOptions.builder()
                                            .keyManager(material.keyManagers())
                                            .trustManager(material.trustManagers())
                                            .build())
                            .build());
            jedis.set("k", "of Jedis");
            assertThat(lettuce.connect().sync().setGet("k", "of Lettuce")).isEqualTo("of Jedis");
            assertThat(jedis.get("k")).isEqualTo("of Lettuce");
        }
    }

    @Test
    void givenProtocolsAndCiphers_whenOpenSslConnects_thenOnlyTheseAreAgreedOn() throws Exception {
        var node =
                servers.node(
                        "--tls-protocols TLSv1.2", "--tls-ciphers", "CHACHA20:HIGH:!aNULL:!AES128");
        assertThat(handshake(node, "-tls1_3")).doesNotContain("+OK");
        assertThat(handshake(node, "-cipher", "AES128")).doesNotContain("+OK");
        assertThat(handshake(node)).contains("Cipher is ECDHE-ECDSA-AES256-GCM-SHA384");

        node.askPlain("CONFIG", "SET", "tls-prefer-server-ciphers", "yes");
        assertThat(handshake(node)).contains("Cipher is ECDHE-ECDSA-CHACHA20-POLY1305");

        node.askPlain(
                "CONFIG",
                "SET",
                "tls-protocols",
                "TLSv1.3",
                "tls-ciphersuites",
                "TLS_CHACHA20_POLY1305_SHA256");
        assertThat(handshake(node, "-tls1_2")).doesNotContain("+OK");
        assertThat(handshake(node)).contains("Cipher is TLS_CHACHA20_POLY1305_SHA256");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void givenASession_whenAClientComesBack_thenItIsResumedOnlyWithCaching(String protocol)
            throws Exception {
        var node = servers.node("--tls-auth-clients-user CN", "--user client on +@all");
        Path session = dir.resolve("session");
        handshake(node, protocol, "-sess_out", session);
        assertThat(handshake(node, protocol, "-sess_in", session))
                .contains("Reused, ", "$6\r\nclient\r\n+OK");

        node.askPlain("CONFIG", "SET", "tls-session-caching", "no");
        handshake(node, protocol, "-sess_out", session);
        assertThat(handshake(node, protocol, "-sess_in", session))
                .contains("New, ", "+OK")
                .doesNotContain("unexpected eof");
    }

    @Test
    void givenRenewedFiles_whenTheyAreReadAgain_thenNewConnectionsGetThemAndOldOnesStay()
            throws Exception {
        var node = servers.node("--tls-auto-reload-interval 1");
        var next = servers.authority.issue("next");
        try (var old = node.connect()) {
            Files.copy(next.key(), servers.server.key(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(old.call("CONFIG", "SET", "tls-key-file", servers.server.key().toString()))
                    .contains("Unable to update TLS configuration");
            assertThat(handshake(node)).containsPattern("subject=CN ?= ?server").contains("+OK");

            Files.copy(
                    next.certificate(),
                    servers.server.certificate(),
                    StandardCopyOption.REPLACE_EXISTING);
            Await.until(
                    "renewed", () -> handshake(node).replace(" ", "").contains("subject=CN=next"));

            servers.authority.openssl(
                    "req -x509 -newkey ed25519 -subj /CN=third -keyout third.key -out third.crt -passout pass:sesame");
            assertThat(
                            old.call(
                                    Words.of(
                                            "CONFIG SET tls-cert-file ../ours/third.crt tls-key-file ../ours/third.key tls-key-file-pass sesame")))
                    .isEqualTo("+OK");
            assertThat(handshake(node)).containsPattern("subject=CN ?= ?third").contains("+OK");
        }
    }

    @Test
    void givenLimits_whenClientsWithTlsExceedThem_thenTheyAreTreatedLikeOthers() throws Exception {
        var node = servers.node("--maxclients 2", "--client-output-buffer-limit normal 4mb 0 0");
        try (var admin = node.connect();
                var deaf = node.connect()) {
            admin.call("SETRANGE", "large", "1000000", "x");
            deaf.call("PING");
            try (var third = node.connect()) {
                assertThat(third.reply()).isEqualTo("-ERR max number of clients reached");
            }
            deaf.send("GET large\r\n".repeat(100));
            Await.until(
                    "disconnected",
                    () -> admin.call("INFO", "clients").contains("connected_clients:1\r"));
        }
    }

    @Test
    void givenLittleMemory_whenALargeMessageGoesToManySubscribers_thenItsCopiesStayWithinTheLimit()
            throws Exception {
        int tlsPort = Ports.free();
        List<RawConnection> subscribers = new ArrayList<>();
        try (var node =
                ServerProcess.standalone(
                        List.of("-Xmx128m", "-XX:MaxDirectMemorySize=64m"),
                        dir,
                        "--tls-port",
                        tlsPort,
                        servers.server.serverOptions())) {
            for (int i = 0; i < 25; i++) {
                subscribers.add(new RawConnection(tlsPort, servers.context.getSocketFactory()));
                subscribers.getLast().call("SUBSCRIBE", "news");
            }

            assertThat(node.ask("PUBLISH", "news", "x".repeat(6 << 20))).isEqualTo(":25");

            assertThat(node.ask("PING")).isEqualTo("+PONG");
            assertThat(node.log()).doesNotContain("OutOfMemoryError", "ERROR");
        } finally {
            subscribers.forEach(RawConnection::close);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --tls-key-file ""               | TLS needs both tls-cert-file and tls-key-file
                    --tls-ca-cert-file ""           | need tls-ca-cert-file or tls-ca-cert-dir
                    --tls-cert-file missing.crt     | missing.crt: no such file
                    --tls-protocols TLSv1.1         | tls-protocols must be TLSv1.2
                    --tls-ciphers RC4               | tls-ciphers must allow one of ECDHE
                    --tls-ciphersuites x            | tls-ciphersuites must name one of
                    --cluster-bus-secret-file gone  | gone: no such file
                    """)
    void givenAMistake_whenStarted_thenTheErrorNamesIt(String option, String error) {
        assertThatThrownBy(() -> servers.node(option))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(error);
    }
}
