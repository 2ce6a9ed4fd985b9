// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.secrets.TlsMaterial;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The token and the TLS settings that clusterctl uses for a control plane.
///
/// @param token empty to use the one that a control plane on this machine has made, if any
/// @param tls null for a plain connection
/// @param serverName the name that the control plane's certificate must have; empty for the host
///     that is dialled
/// @param isItsServer asked for each new connection, before `token` is sent over it
public record ClientCredentials(
        String token, @Nullable TlsMaterial tls, String serverName, BooleanSupplier isItsServer) {
    /// Neither a given token nor TLS.
    public static final ClientCredentials NONE = new ClientCredentials("", null, "");

    /// For a token that the user has chosen, together with its server.
    public ClientCredentials(String token, @Nullable TlsMaterial tls, String serverName) {
        this(token, tls, serverName, () -> true);
    }

    /// Leaves out the token, because this may end up in a log.
    @Override
    public String toString() {
        return token.isEmpty() ? "no token" : "a token";
    }
}
