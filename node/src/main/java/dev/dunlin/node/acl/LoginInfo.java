// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.InfoText;
import java.nio.charset.StandardCharsets;

/// The fields of INFO that tell whether the nodes of a shard can log in to each other.
///
/// Thread: the node's loop.
public final class LoginInfo {
    private LoginInfo() {}

    public static void write(InfoText text, Users users, Settings settings) {
        text.field("login_required", users.requiresAuthentication())
                .field(BusProtection.PASSWORD_FIELD, users.hasPassword())
                .field("masterauth_set", !settings.get(Directives.MASTER_AUTH).isEmpty())
                .field("masterauth_accepted", acceptsMasterauth(users, settings));
    }

    /// {@return whether this node would let a replica in that has its own `masteruser` and `masterauth`}
    private static boolean acceptsMasterauth(Users users, Settings settings) {
        String user = settings.get(Directives.MASTER_USER);
        String password = settings.get(Directives.MASTER_AUTH);
        return password.isEmpty()
                ? !users.requiresAuthentication()
                : users.authenticate(user.isEmpty() ? User.DEFAULT : asSent(user), asSent(password))
                        != null;
    }

    /// {@return a text with one character for each byte, as users have their names and passwords}
    private static String asSent(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
