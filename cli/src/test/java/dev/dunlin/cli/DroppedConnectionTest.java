// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A watch over a connection that a firewall forgets: nothing arrives any more, and nobody says so.
class DroppedConnectionTest {
    private static final long MINUTE = 60;

    /// The frame that ends an HTTP/2 connection, and where a frame has its type.
    private static final int GOAWAY = 7;

    private static final int TYPE_AT = 3;

    /// A way to the control plane that swallows everything once it is closed for traffic.
    private static final class Way implements AutoCloseable {
        private final ServerSocket server =
                new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final int port;
        private volatile boolean swallows;

        /// Open until the control plane has given the connection up.
        private final CountDownLatch leftByServer = new CountDownLatch(1);

        Way(int port) throws IOException {
            this.port = port;
            Thread.ofVirtual().start(this::connect);
        }

        private void connect() {
            try (var near = server.accept();
                    var far = new Socket(InetAddress.getLoopbackAddress(), port)) {
                Thread.ofVirtual().start(() -> pass(near, far));
                pass(far, near);
            } catch (IOException _) {
                // The test is over.
            }
        }

        private void pass(Socket from, Socket to) {
            try {
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                byte[] bytes = new byte[4096];
                for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                    if (!swallows) {
                        out.write(bytes, 0, read);
                    } else if (from.getPort() == port && bytes[TYPE_AT] == GOAWAY) {
                        leftByServer.countDown();
                    }
                }
            } catch (IOException _) {
                // One end has gone, which is what the caller waits for.
            }
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    @Test
    void givenAWatch_whenNothingArrivesAnyMore_thenBothEndsNoticeWithinAMinute(@TempDir Path temp)
            throws Exception {
        var first = new CompletableFuture<HealthCheckResponse>();
        var end = new CompletableFuture<Status>();
        try (var controlPlane =
                        ControlPlane.listen(
                                Options.parse(
                                        Map.of(),
                                        "--listen",
                                        "127.0.0.1:0",
                                        "--data-dir",
                                        temp.toString()),
                                Optional.empty());
                var way = new Way(controlPlane.port());
                var connection =
                        Connection.toServer(
                                "127.0.0.1:" + way.server.getLocalPort(), ClientCredentials.NONE)) {
            HealthGrpc.newStub(connection.channel())
                    .watch(
                            HealthCheckRequest.getDefaultInstance(),
                            new StreamObserver<>() {
                                @Override
                                public void onNext(HealthCheckResponse response) {
                                    first.complete(response);
                                }

                                @Override
                                public void onError(Throwable error) {
                                    end.complete(Status.fromThrowable(error));
                                }

                                @Override
                                public void onCompleted() {}
                            });
            var _ = first.get(20, TimeUnit.SECONDS);
            way.swallows = true;

            assertThat(end.get(MINUTE, TimeUnit.SECONDS).getCode())
                    .isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(way.leftByServer.await(MINUTE, TimeUnit.SECONDS)).isTrue();
        }
    }
}
