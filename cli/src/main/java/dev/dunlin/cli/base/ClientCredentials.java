// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.secrets.TlsMaterial;
import org.jspecify.annotations.Nullable;

/// The token and the TLS settings that clusterctl uses for a control plane.
///
/// @param token empty for none
/// @param tls null for a plain connection
/// @param serverName the name that the control plane's certificate must have; empty for the host
///     that is dialled
public record ClientCredentials(String token, @Nullable TlsMaterial tls, String serverName) {
    /// For a control plane that requires neither a token nor TLS.
    public static final ClientCredentials NONE = new ClientCredentials("", null, "");

    /// Leaves out the token, because this may end up in a log.
    @Override
    public String toString() {
        return token.isEmpty() ? "no token" : "a token";
    }
}
