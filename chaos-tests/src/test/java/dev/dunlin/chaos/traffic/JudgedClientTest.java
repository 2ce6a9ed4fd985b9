// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.checker.StrictRules;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.HistoryHeader;
import dev.dunlin.chaos.history.Recorder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JudgedClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void givenANodeWhoseReadsDoNotWait_whenItFailsBeforeTheCommit_thenTheReadIsJudged(
            @TempDir Path dir) throws Exception {
        var header = new HistoryHeader(1, "sample", "dunlin", "process", 1000, 7, true, true);
        var get = new Request("register", Event.READ, "{a}1", "", List.of(List.of("GET", "{a}1")));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var recorder = new Recorder(dir.resolve("history.jsonl"), header)) {
            Future<String> afterReply = threads.submit(() -> answerOnlyReads(server));
            var address = new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
            var socket = new RawRespClient(address, null, TIMEOUT);

            try (var client = new JudgedClient(recorder, socket, "n1", Durability.LOSSLESS)) {
                client.send(get);
            }

            assertThat(afterReply.get()).contains("RPUSH");
            assertThat(StrictRules.operations(recorder.history()))
                    .singleElement()
                    .matches(read -> "2".equals(read.result()))
                    .matches(read -> read.position() == Event.ENTRY_UNKNOWN);
        }
    }

    /// Like a node that cannot commit, it answers nothing of a batch that has a write.
    ///
    /// @return what it has received after its reply
    private static String answerOnlyReads(ServerSocket server) throws IOException {
        try (Socket socket = server.accept()) {
            if (receive(socket).contains("RPUSH")) {
                return "";
            }
            socket.getOutputStream().write("$1\r\n2\r\n".getBytes(US_ASCII));
            return receive(socket);
        }
    }

    private static String receive(Socket socket) throws IOException {
        byte[] bytes = new byte[1000];
        return new String(bytes, 0, Math.max(0, socket.getInputStream().read(bytes)), US_ASCII);
    }
}
