// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.v1.CallRequest;
import dev.dunlin.controlplane.v1.CallResponse;
import dev.dunlin.controlplane.v1.NodeReply;
import dev.dunlin.controlplane.v1.NodeRole;
import dev.dunlin.controlplane.v1.ReplyArray;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends an operator's command to many nodes at once, and translates the replies.
///
/// Thread: any; it blocks until all nodes have answered.
public record NodeCalls(NodeClient client, Round round, EventRecorder events) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);

    /// A gRPC client accepts messages of 4 MiB by default.
    private static final int REPLIES_BYTES_MAX = 3 << 20;

    /// Protocol buffers allow 100 levels, and each array takes two.
    private static final int DEPTH_MAX = 32;

    CallResponse run(Topology topology, CallRequest request) {
        var roles = new TreeMap<HostPort, NodeRole>();
        for (ClusterNode node : topology.nodes()) {
            NodeRole role =
                    node.isPrimary() ? NodeRole.NODE_ROLE_PRIMARY : NodeRole.NODE_ROLE_REPLICA;
            if (node.address() != null
                    && !node.flags().isHandshake()
                    && (request.getRole() == role
                            || request.getRole() == NodeRole.NODE_ROLE_UNSPECIFIED)) {
                roles.put(node.address(), role);
            }
        }
        List<byte[]> words = request.getWordsList().stream().map(ByteString::toByteArray).toList();
        Map<HostPort, Reply> replies = Map.of();
        if (!request.getDryRun()) {
            // Only the name is logged, because the arguments may be passwords.
            LOG.info(
                    "command sent to nodes command={} nodes={} {}",
                    request.getWords(0).toStringUtf8(),
                    roles.size(),
                    AccessInterceptor.currentCall());
            events.ordered(
                    roles.size() + " nodes",
                    "command " + request.getWords(0).toStringUtf8().toUpperCase(Locale.ROOT),
                    AccessInterceptor.currentCall().who());
            replies = round.ask(roles.keySet(), node -> call(node, words));
        }
        var response = CallResponse.newBuilder();
        for (var node : roles.entrySet()) {
            var answer =
                    NodeReply.newBuilder()
                            .setAddress(node.getKey().toString())
                            .setRole(node.getValue());
            Optional.ofNullable(replies.get(node.getKey()))
                    .ifPresent(reply ->
                            answer.setReply(limited(reply, REPLIES_BYTES_MAX / roles.size())));
            response.addNodes(answer);
        }
        return response.build();
    }

    private Reply call(HostPort node, List<byte[]> words) {
        try {
            return client.call(node, words);
        } catch (NodeException e) {
            return new Reply.Failed("no reply from " + e.text());
        }
    }

    private static dev.dunlin.controlplane.v1.Reply limited(Reply reply, int bytesMax) {
        var message = message(reply, 0);
        return message.getSerializedSize() <= bytesMax
                ? message
                : message(
                        new Reply.Failed(
                                "the command has run, but its reply is over the limit of "
                                        + bytesMax
                                        + " bytes for each node; use redis-cli"),
                        0);
    }

    private static dev.dunlin.controlplane.v1.Reply message(Reply reply, int depth) {
        var message = dev.dunlin.controlplane.v1.Reply.newBuilder();
        switch (reply) {
            case Reply.Text(String bytes) ->
                    message.setText(ByteString.copyFrom(bytes, ISO_8859_1));
            case Reply.Whole(long value) -> message.setInteger(value);
            case Reply.Failed(String text) -> message.setError(text);
            case Reply.Nil() -> message.clearValue();
            case Reply.Array _ when depth == DEPTH_MAX ->
                    message.setError("arrays are nested deeper than " + DEPTH_MAX);
            case Reply.Array(List<Reply> items) ->
                    message.setArray(
                            ReplyArray.newBuilder()
                                    .addAllItems(
                                            items.stream()
                                                    .map(item -> message(item, depth + 1))
                                                    .toList()));
        }
        return message.build();
    }
}
