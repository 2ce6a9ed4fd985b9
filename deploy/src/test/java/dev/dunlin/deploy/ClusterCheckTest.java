// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCheckTest {
    private static final Login OPEN = new Login(null, null);
    private static final Map<String, String> WELL =
            Map.of(
                    "CLUSTER SLOTS", slots(16383),
                    "PING", "+PONG\r\n",
                    "INFO cluster", info("async", 0),
                    "CLUSTER KEYSLOT dunlin-check:0", ":7\r\n",
                    "SET dunlin-check:0 value EX 60", "+OK\r\n",
                    "GET dunlin-check:0", "$5\r\nvalue\r\n",
                    "DEL dunlin-check:0", ":1\r\n");

    @Test
    void givenAWholeCluster_whenChecked_thenItSaysWhatWorks() throws IOException {
        assertThat(check(WELL)).startsWith("ok: 16384 slots on 1 primaries with 0 replicas");
    }

    @Test
    void givenLosslessMode_whenChecked_thenItPassesOnlyOnceTheNodeIsInSync() throws IOException {
        assertThatThrownBy(() -> check(with("INFO cluster", info("switching", 1))))
                .hasMessageEndingWith("is still changing its durability");
        assertThatThrownBy(() -> check(with("INFO cluster", info("lossless", 0))))
                .hasMessageContaining("is not in the in-sync set");
        assertThat(check(with("INFO cluster", info("lossless", 1))))
                .endsWith("durability: lossless");
    }

    @Test
    void givenNodesOfBothModes_whenChecked_thenOneOfEachIsNamed() throws IOException {
        try (var replica = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> acceptAll(replica, WELL));
            var replies = with("INFO cluster", info("lossless", 1));
            replies.put(
                    "CLUSTER SLOTS",
                    slots(16383).replace("*3", "*4")
                            + "*2\r\n$9\r\n127.0.0.1\r\n:"
                            + replica.getLocalPort()
                            + "\r\n");

            assertThatThrownBy(() -> check(replies))
                    .hasMessageContaining(replica.getLocalPort() + " is async")
                    .hasMessageEndingWith(" is lossless");
        }
    }

    @Test
    void givenSlotsThatNobodyServes_whenChecked_thenItSaysHowMany() {
        assertThatThrownBy(() -> check(with("CLUSTER SLOTS", slots(9999))))
                .hasMessage("only 10000 of 16384 slots are served");
    }

    @Test
    void givenANodeThatTakesNoWrites_whenChecked_thenItsWordsAreTold() {
        assertThatThrownBy(() ->
                        check(with("SET dunlin-check:0 value EX 60", "-CLUSTERDOWN is down\r\n")))
                .hasMessageContaining("SET dunlin-check:0 value EX 60 with CLUSTERDOWN is down");
    }

    @Test
    void givenAWrongPassword_whenChecked_thenItsFileIsNamedAndItIsNot(@TempDir Path temp)
            throws IOException {
        Path file = Files.writeString(temp.resolve("password"), "planted\r\nolder\r\n");

        assertThatThrownBy(
                        () -> check(with("AUTH planted", "-WRONGPASS\r\n"), new Login(file, null)))
                .hasMessageContaining(file + " is refused")
                .hasMessageNotContaining("planted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"$x\r\n", "$99999999999\r\n", "*-1\r\n", "*3\r\n:0\r\n", "\r\n", "HTTP\r\n"})
    void givenGarbage_whenChecked_thenItFailsAndEnds(String reply) {
        assertThatThrownBy(() -> check(with("CLUSTER SLOTS", reply)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("127.0.0.1:");
    }

    @Test
    void givenNobodyListens_whenChecked_thenItSaysWhere() throws IOException {
        String address;
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + listener.getLocalPort();
        }

        assertThatThrownBy(() -> ClusterCheck.check(address, OPEN)).hasMessageStartingWith(address);
    }

    private static Map<String, String> with(String command, String reply) {
        var replies = new HashMap<>(WELL);
        replies.put(command, reply);
        return replies;
    }

    private static String info(String mode, int inSync) {
        String text =
                "# Cluster\r\ndurability_mode:"
                        + mode
                        + "\r\ndurability_in_sync:"
                        + inSync
                        + "\r\n";
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /// One range, which belongs to the node itself: PORT is filled in.
    private static String slots(int last) {
        return "*1\r\n*3\r\n:0\r\n:" + last + "\r\n*2\r\n$9\r\n127.0.0.1\r\n:PORT\r\n";
    }

    /// Checks a node that sends these replies, and closes the connection after any other command.
    private static String check(Map<String, String> replies) throws IOException {
        return check(replies, OPEN);
    }

    private static String check(Map<String, String> replies, Login login) throws IOException {
        try (var listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> acceptAll(listener, replies));
            return ClusterCheck.check("127.0.0.1:" + listener.getLocalPort(), login);
        }
    }

    private static void acceptAll(ServerSocket listener, Map<String, String> replies) {
        try {
            while (true) {
                Socket socket = listener.accept();
                Thread.ofVirtual().start(() -> serve(socket, listener.getLocalPort(), replies));
            }
        } catch (IOException _) {
            // The test is over.
        }
    }

    private static void serve(Socket socket, int port, Map<String, String> replies) {
        try (socket;
                var in =
                        new BufferedReader(
                                new InputStreamReader(socket.getInputStream(), ISO_8859_1))) {
            for (String head = in.readLine(); head != null; head = in.readLine()) {
                List<String> words = new ArrayList<>();
                for (int i = Integer.parseInt(head, 1, head.length(), 10); i > 0; i--) {
                    in.readLine();
                    words.add(in.readLine());
                }
                String reply = replies.get(String.join(" ", words));
                if (reply == null) {
                    return;
                }
                socket.getOutputStream()
                        .write(reply.replace("PORT", String.valueOf(port)).getBytes(ISO_8859_1));
                if (reply.startsWith("*3")) {
                    return; // half a reply, then nothing
                }
            }
        } catch (IOException _) {
            // The client has closed the connection, because it knows enough.
        }
    }
}
