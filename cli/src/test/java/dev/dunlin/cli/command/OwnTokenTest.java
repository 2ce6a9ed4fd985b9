// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.ClusterSecrets;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.controlplane.v1.AccessServiceGrpc;
import dev.dunlin.controlplane.v1.ListWorkflowsRequest;
import dev.dunlin.controlplane.v1.ListWorkflowsResponse;
import dev.dunlin.controlplane.v1.ProveTokenRequest;
import dev.dunlin.controlplane.v1.ProveTokenResponse;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.testkit.FileModes;
import dev.dunlin.testkit.Programs;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A control plane does not lend its login for the nodes to everybody, and its owner needs no option for that.
class OwnTokenTest {
    private static final Map<String, String> PASSWORD = Map.of("DUNLIN_PASSWORD", "planted");

    @TempDir private Path temp;

    /// The header `authorization` of each call to [#recording].
    private final List<Optional<String>> received = new CopyOnWriteArrayList<>();

    private ControlPlane start(Map<String, String> variables, String... more) throws IOException {
        String[] words =
                Programs.words(
                        List.of("--data-dir", temp.resolve("data"), "--listen", "127.0.0.1:0"),
                        List.of("--console-listen", "127.0.0.1:0"),
                        List.of(more));
        return ControlPlane.listen(Options.parse(variables, words), Optional.empty());
    }

    private Cli.Result token(ControlPlane controlPlane) {
        return new Cli(temp).run("token", "--server", "127.0.0.1:" + controlPlane.port());
    }

    private static int anonymousJsonCall(ControlPlane controlPlane) throws Exception {
        String url =
                "http://127.0.0.1:" + controlPlane.consolePort() + "/api/v1/WorkflowService/List";
        var request =
                HttpRequest.newBuilder(URI.create(url))
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DUNLIN_PASSWORD", "DUNLIN_USER"})
    void givenALoginForTheNodes_whenCallersHaveNoToken_thenOnlyThoseWhoCanReadItsFileAreServed(
            String variable) throws Exception {
        Path file = temp.resolve("data/token");
        String made;
        try (var controlPlane = start(Map.of(variable, "planted"))) {
            assertThat(anonymousJsonCall(controlPlane)).isEqualTo(401);
            made = token(controlPlane).out();
        }
        assertThat(made).matches("[0-9a-f]{64}\n");
        assertThat(file).hasContent("admin owner " + made);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(FileModes.tooOpen(temp.resolve("data"))).isEmpty();

        try (var controlPlane = start(Map.of(variable, "planted"))) {
            assertThat(token(controlPlane).out()).isEqualTo(made);

            // Another user cannot read it either.
            Files.delete(file);
            Cli.Result refused = token(controlPlane);

            assertThat(refused.status()).isEqualTo(ExitCode.DENIED.status());
            assertThat(refused.err()).contains("requires a token", file.toString());
        }
    }

    @Test
    void givenNoLoginOrAnAnonymousRole_whenCallersHaveNoToken_thenTheyAreServed() throws Exception {
        try (var controlPlane = start(Map.of())) {
            assertThat(anonymousJsonCall(controlPlane)).isEqualTo(200);
        }
        try (var controlPlane = start(PASSWORD, "--anonymous-role", "admin")) {
            assertThat(token(controlPlane).status()).isEqualTo(ExitCode.NOT_FOUND.status());
        }
        try (var controlPlane = start(PASSWORD, "--anonymous-role", "viewer")) {
            assertThat(anonymousJsonCall(controlPlane)).isEqualTo(200);
            assertThat(token(controlPlane).status()).isZero();
        }
    }

    @Test
    void givenAServerThatPassesOnTheProofOfTheControlPlane_whenCalled_thenItGetsNoToken()
            throws Exception {
        List<String> named = new CopyOnWriteArrayList<>();
        try (var controlPlane = start(PASSWORD);
                var real =
                        Connection.toServer(
                                "127.0.0.1:" + controlPlane.port(), ClientCredentials.NONE)) {
            var relay =
                    new AccessServiceGrpc.AccessServiceImplBase() {
                        @Override
                        public void proveToken(
                                ProveTokenRequest request,
                                StreamObserver<ProveTokenResponse> observer) {
                            ProveTokenResponse reply =
                                    AccessServiceGrpc.newBlockingStub(real.channel())
                                            .proveToken(request);
                            named.add(reply.getFile());
                            observer.onNext(reply);
                            observer.onCompleted();
                        }
                    };
            try (var other = new OneService(relay, recording())) {
                var _ = new Cli(temp).run("token", "--server", other.address());
            }
        }

        assertThat(named).containsExactly(temp.resolve("data/token").toString());
        assertThat(received).containsExactly(Optional.empty());
    }

    @Test
    void givenALocalClusterThatIsDown_whenAnotherServerHasItsPort_thenItGetsNoToken()
            throws Exception {
        var directory = new ClusterDirectory(temp.resolve("cluster"));
        var secrets = new ClusterSecrets(directory);
        try (var _ = directory.lock()) {
            secrets.create("planted");
        }
        assertThat(FileModes.tooOpen(directory.path())).isEmpty();

        try (var other = new OneService(recording());
                var connection = Connection.toServer(other.address(), secrets.credentials())) {
            var _ = connection.workflows().list(ListWorkflowsRequest.getDefaultInstance());
        }

        assertThat(received).containsExactly(Optional.empty());
    }

    /// {@return a service that lists no workflows, and adds to [#received]}
    private BindableService recording() {
        var service =
                new WorkflowServiceGrpc.WorkflowServiceImplBase() {
                    @Override
                    public void list(
                            ListWorkflowsRequest request,
                            StreamObserver<ListWorkflowsResponse> observer) {
                        observer.onNext(ListWorkflowsResponse.getDefaultInstance());
                        observer.onCompleted();
                    }
                };
        var recorder =
                new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        var key =
                                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
                        received.add(Optional.ofNullable(headers.get(key)));
                        return next.startCall(call, headers);
                    }
                };
        return () -> ServerInterceptors.intercept(service, recorder);
    }
}
