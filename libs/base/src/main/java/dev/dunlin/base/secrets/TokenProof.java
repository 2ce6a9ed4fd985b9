// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// How a control plane proves that it knows the token that it has made, before clusterctl sends that token (ADR 121).
///
/// The proof covers both ends of the connection. A program that passes the challenge on to the real control plane therefore gets a proof for
/// another connection.
public record TokenProof(InetSocketAddress client, InetSocketAddress server) {
    /// The name of the token's file in the control plane's directory.
    public static final String FILE_NAME = "token";

    private static final String ALGORITHM = "HmacSHA256";

    /// {@return the proof for a connection between these ends; empty unless both are on this machine}
    public static Optional<TokenProof> between(
            @Nullable SocketAddress client, @Nullable SocketAddress server) {
        return client instanceof InetSocketAddress from
                        && server instanceof InetSocketAddress to
                        && (from.getAddress().isLoopbackAddress()
                                || from.getAddress().equals(to.getAddress()))
                ? Optional.of(new TokenProof(from, to))
                : Optional.empty();
    }

    /// {@return what only somebody who knows `token` can compute}
    public byte[] answer(String token, byte[] challenge) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(token.getBytes(UTF_8), ALGORITHM));
            mac.update((text(client) + text(server)).getBytes(UTF_8));
            return mac.doFinal(challenge);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    private static String text(InetSocketAddress end) {
        return HexFormat.of().formatHex(end.getAddress().getAddress()) + ":" + end.getPort() + " ";
    }
}
