// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.controlplane.access.AccessRules;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.v1.AccessServiceGrpc;
import dev.dunlin.controlplane.v1.ProveTokenRequest;
import dev.dunlin.controlplane.v1.ProveTokenResponse;
import dev.dunlin.testkit.Words;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessInterceptorTest {
    private static final Set<String> FOR_ADMINS =
            Set.of(
                    Words.of(
                            "Create Add Remove Set SetName AcceptLoss Recover Call Change ReadLibrary Replace Scale"));

    @TempDir Path temp;

    @Test
    void givenEveryCallOfTheApi_whenEachRoleMakesIt_thenOnlyThoseWithTheRoleGetThrough()
            throws Exception {
        Path tokens =
                Files.writeString(
                        temp.resolve("tokens"),
                        "\uFEFFviewer v %s\r\n\r\noperator o %s\r\nadmin a %s\r\n"
                                .formatted(
                                        token(Role.VIEWER),
                                        token(Role.OPERATOR),
                                        token(Role.ADMIN)));
        // A watch of events needs one to answer with.
        Files.writeString(
                temp.resolve("events.jsonl"),
                "{\"number\":1,\"unixMs\":1,\"kind\":\"ORDER\",\"object\":\"\",\"text\":\"\",\"details\":{}}\n");
        var options =
                Options.parse(
                        Map.of(),
                        "--data-dir",
                        temp.toString(),
                        "--listen",
                        "127.0.0.1:0",
                        "--console-listen",
                        "127.0.0.1:0",
                        "--token-file",
                        tokens.toString());
        try (var controlPlane = ControlPlane.listen(options, Optional.empty())) {
            var channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", controlPlane.port())
                            .usePlaintext()
                            .build();
            try {
                assertThat(call(channel, "grpc.health.v1.Health/Check")).isEqualTo(Status.Code.OK);
                // It only tells callers their own role.
                String session = "dunlin.controlplane.v1.ConsoleService/GetSession";
                assertThat(call(channel, session)).isEqualTo(Status.Code.OK);
                // It says nothing about tokens that the control plane was given.
                String proof = "dunlin.controlplane.v1.AccessService/ProveToken";
                assertThat(
                                AccessServiceGrpc.newBlockingStub(channel)
                                        .proveToken(ProveTokenRequest.getDefaultInstance()))
                        .isEqualTo(ProveTokenResponse.getDefaultInstance());
                assertThat(methods())
                        .filteredOn(method -> !method.equals(session) && !method.equals(proof))
                        .hasSizeGreaterThan(16)
                        .allSatisfy(method -> assertGuarded(channel, method));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void assertGuarded(Channel channel, String method) {
        String verb = method.substring(method.indexOf('/') + 1);
        Role changing = FOR_ADMINS.contains(verb) ? Role.ADMIN : Role.OPERATOR;
        Role needed = verb.matches("Get.*|List.*|Watch.*|Run") ? Role.VIEWER : changing;
        assertThat(call(channel, method)).isEqualTo(Status.Code.UNAUTHENTICATED);
        for (Role role : Role.values()) {
            var code = assertThat(call(as(role, channel), method)).as(role.word());
            if (role.includes(needed)) {
                code.isIn(
                        Status.Code.OK,
                        Status.Code.INVALID_ARGUMENT,
                        Status.Code.NOT_FOUND,
                        Status.Code.FAILED_PRECONDITION);
            } else {
                code.isEqualTo(
                        role == Role.NONE
                                ? Status.Code.UNAUTHENTICATED
                                : Status.Code.PERMISSION_DENIED);
            }
        }
    }

    @Test
    void givenTooManyUnauthenticatedConnections_whenMoreConnect_thenTheOldestGoesAndACallerStays()
            throws Exception {
        var options =
                Options.parse(Map.of(), "--data-dir", temp.toString(), "--listen", "127.0.0.1:0");
        var unauthenticated = new ArrayList<Socket>();
        try (var controlPlane = ControlPlane.listen(options, Optional.empty())) {
            var channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", controlPlane.port())
                            .usePlaintext()
                            .build();
            try {
                assertThat(call(channel, "dunlin.controlplane.v1.WorkflowService/List"))
                        .isEqualTo(Status.Code.OK);
                for (int i = 0; i <= PendingConnections.UNAUTHENTICATED_MAX; i++) {
                    unauthenticated.add(
                            new Socket(InetAddress.getLoopbackAddress(), controlPlane.port()));
                    assertThat(unauthenticated.getLast().getInputStream().read()).isNotNegative();
                }

                // Less than the time that a handshake may take.
                unauthenticated.getFirst().setSoTimeout(10_000);
                assertThat(unauthenticated.getFirst().getInputStream().readAllBytes()).isNotEmpty();
                assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
            } finally {
                channel.shutdownNow();
                for (Socket unauthenticatedSocket : unauthenticated) {
                    unauthenticatedSocket.close();
                }
            }
        }
    }

    @Test
    void givenACallWithoutARole_whenItIsToBeServed_thenThatIsRefused() {
        var service =
                ServerServiceDefinition.builder("New")
                        .addMethod(descriptor("New/Call"), (_, _) -> new ServerCall.Listener<>() {})
                        .build();

        assertThatThrownBy(
                        () -> new AccessInterceptor(AccessRules.OPEN, _ -> {}).guard(() -> service))
                .hasMessage("New/Call has no role");
    }

    /// {@return the full name of every call in the API's files}
    private static List<String> methods() throws IOException {
        var methods = new ArrayList<String>();
        try (var files =
                Files.newDirectoryStream(Path.of("src/main/proto/dunlin/controlplane/v1"))) {
            for (Path file : files) {
                String service = "";
                var found =
                        Pattern.compile("(?m)^ *(service|rpc) (\\w+)")
                                .matcher(Files.readString(file));
                while (found.find()) {
                    if (found.group(1).equals("service")) {
                        service = found.group(2);
                    } else {
                        methods.add("dunlin.controlplane.v1." + service + "/" + found.group(2));
                    }
                }
            }
        }
        return methods;
    }

    private static String token(Role role) {
        return "the-token-of-" + role.word();
    }

    private static Channel as(Role role, Channel channel) {
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "bearer " + token(role));
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static MethodDescriptor<Empty, Empty> descriptor(String method) {
        var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(empty, empty)
                .setFullMethodName(method)
                .setType(MethodDescriptor.MethodType.UNARY)
                .build();
    }

    /// {@return OK as soon as there is an answer, because a watch has no end}
    private static Status.Code call(Channel channel, String method) {
        var call =
                channel.newCall(
                        descriptor(method),
                        CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        try {
            var _ =
                    ClientCalls.blockingServerStreamingCall(call, Empty.getDefaultInstance())
                            .hasNext();
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        } finally {
            call.cancel("the test has its answer", null);
        }
    }
}
