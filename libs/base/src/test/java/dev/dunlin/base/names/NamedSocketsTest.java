// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NamedSocketsTest {
    private static final InetAddress V4 = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress V6 = InetAddress.ofLiteral("::1");

    @Test
    void givenAServerOnOnlyTheSecondAddress_whenConnecting_thenThatOneIsUsed() throws IOException {
        try (var server = new ServerSocket(0, 9, V4);
                Socket socket =
                        NamedSockets.connect(
                                Socket::new, List.of(V6, V4), server.getLocalPort(), 60_000)) {
            assertThat(socket.getRemoteSocketAddress()).isEqualTo(server.getLocalSocketAddress());
        }
    }

    @Test
    void givenManyIpv4Addresses_whenTried_thenIpv6GetsItsShareOfTheTime() {
        Stream<InetAddress> many =
                IntStream.rangeClosed(1, 20).mapToObj(i -> InetAddress.ofLiteral("127.0.0." + i));
        var trial = new AddressTrial(Stream.concat(many, Stream.of(V6)).toList(), 1000);

        List<InetAddress> tried = new ArrayList<>();
        while (trial.hasNext()) {
            tried.add(trial.next());
        }

        assertThat(tried).hasSize(5).startsWith(V4).endsWith(V6);
        assertThat(trial.timeoutMs()).isEqualTo(200);
    }

    @Test
    void givenAMissingRouteAndARefusal_whenAllHaveFailed_thenTheRefusalIsReported() {
        var trial = new AddressTrial(List.of(V4, V6), 1000);
        var refusal = new ConnectException();

        trial.failed(new SocketException());
        trial.failed(refusal);
        trial.failed(new SocketException());

        assertThat(trial.failure()).isSameAs(refusal);
    }
}
