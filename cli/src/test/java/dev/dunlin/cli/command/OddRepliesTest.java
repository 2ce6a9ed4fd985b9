// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.v1.CheckServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetChecklistRequest;
import dev.dunlin.controlplane.v1.GetChecklistResponse;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.ListNodesResponse;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.testkit.Repetition;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `status` and `check` get replies in which any field may be missing or odd.
class OddRepliesTest {
    private static final List<String> TEXTS =
            List.of(
                    "a",
                    "%s",
                    ".",
                    "pass",
                    "fail",
                    "machine",
                    "clusterctl",
                    "recover",
                    "::1",
                    "1".repeat(40));

    @TempDir Path temp;
    private final Random random = new Random(1);

    @Test
    void givenOddReplies_whenShown_thenNoCommandFails() throws IOException {
        try (var server = new OneService(new Statuses(), new Checks(), new Nodes())) {
            for (int round = 0; round < Repetition.of(10, 200); round++) {
                for (String command : List.of("status", "check --copies", "check --production")) {
                    Cli.Result result =
                            new Cli(temp)
                                    .run(
                                            (command
                                                            + (round % 2 == 0 ? "" : " -o json")
                                                            + " --server "
                                                            + server.address())
                                                    .split(" ", -1));

                    assertThat(result.status())
                            .as("%s in round %d: %s", command, round, result.err())
                            .isIn(0, 5);
                }
            }
        }
    }

    private <B extends Message.Builder> B filled(B message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int left = random.nextInt(4); left > 0; left--) {
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value(message, field));
                } else {
                    message.setField(field, value(message, field));
                }
            }
        }
        return message;
    }

    private Object value(Message.Builder message, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> any(List.of(-1, 1, 16_384, Integer.MAX_VALUE));
            case LONG -> any(List.of(-1L, 0L, 1000L, Long.MIN_VALUE, Long.MAX_VALUE));
            case FLOAT -> any(List.of(-1f, 0.5f, 1e18f));
            case DOUBLE -> any(List.of(-1.0, 0.5, 1e18));
            case BOOLEAN -> random.nextBoolean();
            case STRING -> any(TEXTS);
            case BYTE_STRING -> ByteString.copyFromUtf8(any(TEXTS));
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(7));
            case MESSAGE -> filled(message.newBuilderForField(field)).build();
        };
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static <T> void send(StreamObserver<T> observer, T reply) {
        observer.onNext(reply);
        observer.onCompleted();
    }

    private final class Statuses extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getStatus(GetStatusRequest request, StreamObserver<ClusterStatus> observer) {
            send(observer, filled(ClusterStatus.newBuilder()).build());
        }
    }

    private final class Checks extends CheckServiceGrpc.CheckServiceImplBase {
        @Override
        public void run(RunCheckRequest request, StreamObserver<RunCheckResponse> observer) {
            send(observer, filled(RunCheckResponse.newBuilder()).build());
        }

        @Override
        public void getChecklist(
                GetChecklistRequest request, StreamObserver<GetChecklistResponse> observer) {
            send(observer, filled(GetChecklistResponse.newBuilder()).build());
        }
    }

    private final class Nodes extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void list(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
            send(observer, filled(ListNodesResponse.newBuilder()).build());
        }
    }
}
