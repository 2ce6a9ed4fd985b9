// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.secrets.Passwords;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LettuceNodeClientTest {
    private static final int ROUNDS = 30;
    private static final int THREADS = 8;

    @Test
    void givenManyWhoAskANodeForTheFirstTime_whenTheyConnectAtOnce_thenTheyShareOneConnection()
            throws Exception {
        try (var node = new OneLiner();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 1; round <= ROUNDS; round++) {
                var together = new CyclicBarrier(THREADS);
                try (var client = client()) {
                    Callable<String> asking =
                            () -> {
                                together.await();
                                return String.valueOf(client.info(node.address()).get("role"));
                            };
                    var answers = new ArrayList<Future<String>>();
                    for (int i = 0; i < THREADS; i++) {
                        answers.add(threads.submit(asking));
                    }
                    for (var answer : answers) {
                        assertThat(answer.get()).isEqualTo("master");
                    }
                    assertThat(node.connections.getAndSet(0)).isOne();
                }
            }
        }
    }

    @Test
    void givenNodesWithAndWithoutPassword_whenAsked_thenBothAnswer() throws Exception {
        try (var secured = new OneLiner("secret");
                var open = new OneLiner("");
                var client = client("secret");
                var anonymous = client()) {
            assertThat(client.info(secured.address())).containsEntry("role", "master");
            assertThat(client.info(open.address())).containsEntry("role", "master");
            assertThatThrownBy(() -> anonymous.info(secured.address()))
                    .isInstanceOfSatisfying(
                            NodeException.class,
                            e -> assertThat(e.reason()).isEqualTo(NodeException.Reason.DENIED));
        }
    }

    @Test
    void givenAPassword_whenKeysMove_thenTheSourceGetsItForATargetThatWantsOne() throws Exception {
        byte[] key = "k".getBytes(StandardCharsets.US_ASCII);
        var second = Duration.ofSeconds(1);
        try (var secured = new OneLiner("secret");
                var open = new OneLiner("");
                var client = client("secret")) {

            client.migrate(secured.address(), secured.address(), 0, List.of(key), false, second);
            client.migrate(secured.address(), open.address(), 0, List.of(key), false, second);

            assertThat(secured.commands)
                    .filteredOn(command -> command.startsWith("MIGRATE"))
                    .satisfiesExactly(
                            first -> assertThat(first).endsWith(" 0 1000 AUTH secret KEYS k"),
                            other -> assertThat(other).endsWith(" 0 1000 KEYS k"));
        }
    }

    @Test
    void givenANode_whenItsInfoIsRead_thenItNeedNotScanItsKeys() throws Exception {
        try (var node = new OneLiner();
                var client = client()) {
            client.info(node.address());

            assertThat(node.commands)
                    .filteredOn(command -> command.startsWith("INFO"))
                    .singleElement()
                    .asString()
                    .contains("replication", "keyspace")
                    .doesNotContain("keysizes", "default", "all", "everything");
        }
    }

    @Test
    void givenAServerThatTakesOnlyOneSection_whenItsInfoIsRead_thenItGivesItsDefault()
            throws Exception {
        try (var node = new OneLiner();
                var client = client()) {
            node.takesOneSection = true;

            assertThat(client.info(node.address())).containsEntry("role", "master");
            assertThat(node.commands).endsWith("INFO");
        }
    }

    private static LettuceNodeClient client(String... passwords) {
        return new LettuceNodeClient(
                new Credentials("", () -> new Passwords(List.of(passwords)), null));
    }

    /// A node that answers every command with the same line, once it has its password.
    private static final class OneLiner implements AutoCloseable {
        private static final byte[] ANSWER =
                "$11\r\nrole:master\r\n".getBytes(StandardCharsets.US_ASCII);

        private final String password;
        private final ServerSocket server =
                new ServerSocket(0, THREADS, InetAddress.getLoopbackAddress());
        private final AtomicInteger connections = new AtomicInteger();
        private final Queue<String> commands = new ConcurrentLinkedQueue<>();
        private volatile boolean takesOneSection;

        OneLiner() throws IOException {
            this("");
        }

        OneLiner(String password) throws IOException {
            this.password = password;
            Thread.ofVirtual().start(this::accept);
        }

        HostPort address() {
            return new HostPort("127.0.0.1", server.getLocalPort());
        }

        private void accept() {
            try {
                while (true) {
                    Socket socket = server.accept();
                    connections.incrementAndGet();
                    Thread.ofVirtual().start(() -> serve(socket));
                }
            } catch (SocketException _) {
                // Closed at the end of the test.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// Commands come as arrays of strings without line breaks: `*n`, then `$length` and the string n times.
        private void serve(Socket socket) {
            try (socket;
                    var in =
                            new BufferedReader(
                                    new InputStreamReader(
                                            socket.getInputStream(), StandardCharsets.US_ASCII))) {
                boolean known = password.isEmpty();
                for (String array = in.readLine(); array != null; array = in.readLine()) {
                    int strings = Integer.parseInt(array.substring(1));
                    var words = new ArrayList<String>();
                    for (int i = 0; i < strings; i++) {
                        in.readLine();
                        words.add(String.valueOf(in.readLine()));
                    }
                    commands.add(String.join(" ", words));
                    byte[] answer = ANSWER;
                    if (words.getFirst().equals("AUTH")) {
                        known |= words.getLast().equals(password);
                        answer =
                                password.isEmpty()
                                        ? error(
                                                "ERR AUTH <password> called without any password"
                                                        + " configured for the default user.")
                                        : "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
                    } else if (!known) {
                        answer = error("NOAUTH Authentication required.");
                    } else if (takesOneSection && words.size() > 2) {
                        answer = error("ERR syntax error");
                    }
                    socket.getOutputStream().write(answer);
                }
            } catch (IOException _) {
                // The client has gone.
            }
        }

        private static byte[] error(String text) {
            return ("-" + text + "\r\n").getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
