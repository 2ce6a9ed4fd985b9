// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives each caller a role.
///
/// @param tokens the current tokens; null without a token file, and then a token that is sent is
///     ignored
/// @param ownFile the path of the token file if the control plane has made it, else empty
/// @param anonymous the role of a caller without a token
public record AccessRules(@Nullable Supplier<Tokens> tokens, String ownFile, Role anonymous) {
    /// Everybody may do everything.
    public static final AccessRules OPEN = new AccessRules(null, "", Role.ADMIN);

    /// {@return the role of a caller without a token, unless `--anonymous-role` chooses one} Coming over loopback proves nothing, because every
    /// user of the machine can do that.
    ///
    /// @param hasTokenFile whether the control plane was given one
    /// @param certified whether every caller has presented a client certificate
    /// @param holdsLogin whether the control plane has a login for the nodes, which
    ///     unauthenticated callers must not be able to use
    public static Role defaultRole(boolean hasTokenFile, boolean certified, boolean holdsLogin) {
        return hasTokenFile || (holdsLogin && !certified) ? Role.NONE : Role.ADMIN;
    }

    /// {@return the token that the control plane has made, if any}
    public Optional<String> ownToken() {
        return tokens == null || ownFile.isEmpty() ? Optional.empty() : tokens.get().first();
    }

    /// {@return the caller. A wrong token gives no role, even where a missing one would}
    public Caller caller(@Nullable String token) {
        if (token != null && tokens != null) {
            return tokens.get().ownerOf(token).orElse(new Caller("(unknown)", Role.NONE));
        }
        return new Caller("(anonymous)", anonymous);
    }
}
