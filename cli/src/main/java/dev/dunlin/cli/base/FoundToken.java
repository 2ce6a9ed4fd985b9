// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import com.google.protobuf.ByteString;
import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.secrets.TokenProof;
import dev.dunlin.controlplane.access.Tokens;
import dev.dunlin.controlplane.v1.AccessServiceGrpc;
import dev.dunlin.controlplane.v1.ProveTokenRequest;
import dev.dunlin.controlplane.v1.ProveTokenResponse;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/// Finds the token that a control plane on this machine has made for itself.
///
/// The server names the file, so it may be anywhere. Anybody can listen on a port, however, so the token counts only if the server proves that it
/// knows it already (ADR 121).
final class FoundToken {
    private static final int CHALLENGE_BYTES = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private FoundToken() {}

    /// {@return the token that may be sent over `connection`; empty for none}
    ///
    /// @param channel the channel of that connection, without a token
    static String of(Channel channel, Attributes connection) {
        Optional<TokenProof> proof =
                TokenProof.between(
                        connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        if (proof.isEmpty()) {
            return "";
        }
        byte[] challenge = new byte[CHALLENGE_BYTES];
        new SecureRandom().nextBytes(challenge);
        try {
            ProveTokenResponse reply =
                    AccessServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .proveToken(
                                    ProveTokenRequest.newBuilder()
                                            .setChallenge(ByteString.copyFrom(challenge))
                                            .build());
            Path file = Path.of(reply.getFile());
            if (!file.endsWith(TokenProof.FILE_NAME)
                    || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                return "";
            }
            String token = Tokens.toSend(SecretLines.read(file));
            byte[] expected = proof.get().answer(token, challenge);
            return MessageDigest.isEqual(expected, reply.getProof().toByteArray()) ? token : "";
        } catch (StatusRuntimeException | IOException | IllegalArgumentException _) {
            // The server is older or gone, or the file is another user's. The call goes without a
            // token, and its error says what is wrong.
            return "";
        }
    }
}
