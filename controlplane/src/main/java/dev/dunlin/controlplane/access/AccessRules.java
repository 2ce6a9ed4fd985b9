// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives each caller a role.
///
/// @param tokens the current tokens; null without a token file, and then a token that is sent is
///     ignored
/// @param local the role of a caller without a token who comes over loopback
/// @param remote the role of any other caller without a token
public record AccessRules(@Nullable Supplier<Tokens> tokens, Role local, Role remote) {
    /// Everybody may do everything.
    public static final AccessRules OPEN = new AccessRules(null, Role.ADMIN, Role.ADMIN);

    /// {@return the rules that follow from the control plane's options}
    ///
    /// @param anonymous the role without a token, null if none was chosen
    /// @param certified whether every caller has presented a client certificate
    /// @param holdsSecret whether the control plane has credentials for the nodes, which
    ///     unauthenticated callers must not be able to use
    public static AccessRules of(
            @Nullable Supplier<Tokens> tokens,
            @Nullable Role anonymous,
            boolean certified,
            boolean holdsSecret) {
        if (anonymous != null) {
            return new AccessRules(tokens, anonymous, anonymous);
        }
        if (tokens != null) {
            return new AccessRules(tokens, Role.NONE, Role.NONE);
        }
        return holdsSecret && !certified ? new AccessRules(null, Role.ADMIN, Role.NONE) : OPEN;
    }

    /// {@return the caller. A wrong token gives no role, even where a missing one would}
    public Caller caller(@Nullable String token, boolean loopback) {
        if (token != null && tokens != null) {
            return tokens.get().ownerOf(token).orElse(new Caller("(unknown)", Role.NONE));
        }
        return new Caller("(anonymous)", loopback ? local : remote);
    }
}
