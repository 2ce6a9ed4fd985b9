// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.controlplane.secrets.Renewals;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How the control plane introduces itself to nodes at this moment. Never recorded in plans,
/// journals or logs.
///
/// @param user empty for the user `default`
/// @param tls null for plain connections
public record Credentials(
        String user, Supplier<Passwords> passwords, @Nullable Supplier<TlsMaterial> tls) {
    /// {@return credentials that follow the files of `login`}
    ///
    /// Throws [IOException] when a file is unusable now.
    public static Credentials of(NodeLogin login, Renewals renewals) throws IOException {
        return new Credentials(
                login.user(),
                renewals.watch("passwords for nodes", login::passwords),
                login.tls() == null
                        ? null
                        : renewals.watch("certificates for nodes", login.tls()::load));
    }

    /// {@return the arguments of AUTH}
    List<String> authArguments(String password) {
        return user.isEmpty() ? List.of(password) : List.of(user, password);
    }
}
