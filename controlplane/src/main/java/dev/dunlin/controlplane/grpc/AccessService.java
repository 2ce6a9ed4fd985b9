// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import com.google.protobuf.ByteString;
import dev.dunlin.base.secrets.TokenProof;
import dev.dunlin.controlplane.access.AccessRules;
import dev.dunlin.controlplane.v1.AccessServiceGrpc;
import dev.dunlin.controlplane.v1.ProveTokenRequest;
import dev.dunlin.controlplane.v1.ProveTokenResponse;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/// Proves to clusterctl that the control plane knows the token that it has made.
///
/// Thread: any.
public final class AccessService extends AccessServiceGrpc.AccessServiceImplBase {
    private final AccessRules rules;

    public AccessService(AccessInterceptor access) {
        this.rules = access.rules();
    }

    @Override
    public void proveToken(ProveTokenRequest request, StreamObserver<ProveTokenResponse> observer) {
        Attributes connection = AccessInterceptor.currentConnection();
        Optional<TokenProof> proof =
                TokenProof.between(
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        Optional<String> token = rules.ownToken();
        var reply = ProveTokenResponse.newBuilder();
        if (proof.isPresent() && token.isPresent()) {
            byte[] answer = proof.get().answer(token.get(), request.getChallenge().toByteArray());
            reply.setFile(rules.ownFile()).setProof(ByteString.copyFrom(answer));
        }
        Replies.unary(observer, reply::build);
    }
}
