// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How to log in at nodes, according to the options and the environment.
///
/// @param user empty for the user `default`
/// @param password empty for none; counts only without a file
/// @param passwordFile has one password a line
/// @param tls null for plain connections
/// @param clusterId of the only cluster that it is for; empty for any
public record NodeLogin(
        String user,
        String password,
        @Nullable Path passwordFile,
        @Nullable TlsFiles tls,
        String clusterId) {
    public NodeLogin(
            String user, String password, @Nullable Path passwordFile, @Nullable TlsFiles tls) {
        this(user, password, passwordFile, tls, "");
    }

    public NodeLogin onlyFor(String id) {
        return new NodeLogin(user, password, passwordFile, tls, id);
    }

    /// {@return whether it gives access that an unauthenticated client does not have}
    public boolean givesAccess() {
        return !user.isEmpty()
                || !password.isEmpty()
                || passwordFile != null
                || (tls != null && tls.key() != null);
    }

    /// {@return the passwords as they are now}
    public Passwords passwords() throws IOException {
        if (passwordFile != null) {
            return Passwords.read(passwordFile);
        }
        return new Passwords(password.isEmpty() ? List.of() : List.of(password));
    }

    /// Leaves out the password, because this may end up in a log.
    @Override
    public String toString() {
        return "the login of " + (user.isEmpty() ? "default" : user);
    }

    /// {@return whether this reply to AUTH says that the server has no password} That is no failure between members,
    /// because nodes get `masterauth` before `requirepass` when a cluster starts to use a password.
    public static boolean isNotNeeded(String reply) {
        return reply.contains("AUTH <password> called without any password configured");
    }
}
