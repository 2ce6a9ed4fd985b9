// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RespClientTest {
    private static final int LENGTH_MAX = 10;

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    private RespClient receiving(String bytes) {
        var in = new ByteArrayInputStream(bytes.getBytes(ISO_8859_1));
        return new RespClient(in, sent, in, LENGTH_MAX);
    }

    @Test
    void givenWordsBeyondAscii_whenCalled_thenLengthsCountBytes() throws IOException {
        assertThat(receiving("+OK\r\n").call("SET", "é", "")).isEqualTo(new Reply.Status("OK"));

        assertThat(sent.toString(UTF_8)).isEqualTo("*3\r\n$3\r\nSET\r\n$2\r\né\r\n$0\r\n\r\n");
    }

    @Test
    void givenNestedReplies_whenRead_thenEachHasItsType() throws IOException {
        Reply reply = receiving("*4\r\n-ERR no\r\n:-7\r\n$-1\r\n*1\r\n*-1\r\n").read();

        assertThat(reply)
                .isEqualTo(
                        new Reply.Array(
                                List.of(
                                        new Reply.Failure("ERR no"),
                                        new Reply.Int(-7),
                                        new Reply.NilBulk(),
                                        new Reply.Array(List.of(new Reply.NilArray())))));
    }

    @Test
    void givenResp3_whenRead_thenItIsMalformedUnlessItWasAccepted() throws IOException {
        String push = ">2\r\n%1\r\n:1\r\n_\r\n~0\r\n";
        RespClient client = receiving(push);
        client.acceptResp3();

        assertThat(client.read()).isEqualTo(receiving("*2\r\n*2\r\n:1\r\n$-1\r\n*0\r\n").read());
        assertThatThrownBy(receiving(push)::read).isInstanceOf(MalformedReplyException.class);
    }

    @Test
    void givenBytesAfterABinaryString_whenRead_thenTheyStayInTheStream() throws IOException {
        var in = new ByteArrayInputStream("$3\r\n\r\nÿ\r\nREDIS".getBytes(ISO_8859_1));

        var reply = (Reply.Bulk) new RespClient(in, sent, in, LENGTH_MAX).read();

        assertThat(reply.text(ISO_8859_1)).isEqualTo("\r\nÿ");
        assertThat(in).hasContent("REDIS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1", ":x", "$", "$-2", "$11", "*11", "$1\r\nab"})
    void givenGarbage_whenRead_thenItIsMalformed(String reply) {
        assertThatThrownBy(receiving(reply + "\r\n")::read)
                .isInstanceOf(MalformedReplyException.class);
    }

    @Test
    void givenEndlessNestingOrAnEndlessLine_whenRead_thenItIsMalformed() {
        assertThatThrownBy(receiving("*1\r\n".repeat(100))::read)
                .isInstanceOf(MalformedReplyException.class);
        assertThatThrownBy(receiving("+".repeat(100_000))::read)
                .isInstanceOf(MalformedReplyException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "+OK", "$3\r\na", "*2\r\n:1\r\n"})
    void givenHalfAReply_whenRead_thenTheConnectionHasEnded(String reply) {
        assertThatThrownBy(receiving(reply)::read).isInstanceOf(EOFException.class);
    }

    @Test
    void givenASilentServer_whenCalled_thenTheReadTimesOut() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (var server = new ServerSocket(0, 1, host);
                var client =
                        RespClient.connect(
                                new Socket(),
                                new InetSocketAddress(host, server.getLocalPort()),
                                200,
                                LENGTH_MAX)) {
            assertThatThrownBy(() -> client.call("PING"))
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }
}
