// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.os;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class SocketQueuesTest {
    private static final int UNREAD_BYTES = 9000;

    @Test
    void givenUnreadBytes_whenCounted_thenTheyBelongToTheirOwnerOrPortOnly() throws Exception {
        Needs.linux();
        Process other = new ProcessBuilder("cat").start();
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new Socket(listener.getInetAddress(), listener.getLocalPort());
                var accepted = listener.accept()) {
            client.getOutputStream().write(new byte[UNREAD_BYTES + 1]);
            assertThat(accepted.getInputStream().read()).isZero();

            SocketQueues queues = SocketQueues.read();

            assertThat(queues.bytesOf(ProcessHandle.current().pid(), 0))
                    .isGreaterThanOrEqualTo(UNREAD_BYTES);
            assertThat(queues.bytesOf(other.pid(), listener.getLocalPort()))
                    .isEqualTo(UNREAD_BYTES);
            assertThat(queues.bytesOf(other.pid(), 0)).isZero();
        } finally {
            other.destroy();
        }
    }
}
