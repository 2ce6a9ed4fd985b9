// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.acl.Need;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.Subscriber;
import java.util.List;
import java.util.Set;

/// Disconnects clients that go on receiving what their users may no longer ask for: messages, the commands of others, the replication stream.
/// As in Redis, the user that counts is the one that has asked, even if the connection has logged in as another since.
/// All other clients are checked at their next command.
public final class Revocation {
    private Revocation() {}

    /// @param changed users that have been deleted or have new rights
    public static void enforce(CommandContext ctx, Set<User> changed) {
        for (Client client : List.copyOf(ctx.services().clients())) {
            if (!client.fromPrimary()
                    && client.port() != PortKind.SENTINEL
                    && !mayStay(ctx, client, changed)) {
                ctx.disconnect(client);
            }
        }
    }

    private static boolean mayStay(CommandContext ctx, Client client, Set<User> changed) {
        User login = ctx.access().userOf(client);
        User ofStream = client.earlierStreamUser().orElse(login);
        return (!changed.contains(login) || exists(ctx, login))
                && (!changed.contains(ofStream) || mayReceiveStream(ctx, client, ofStream))
                && (!client.isSubscribed() || mayHearAll(ctx, client.subscriber(), login, changed));
    }

    private static boolean exists(CommandContext ctx, User user) {
        return user.equals(ctx.access().users().find(user.name()));
    }

    private static boolean mayReceiveStream(CommandContext ctx, Client client, User user) {
        return exists(ctx, user)
                && (!client.monitors() || mayRun(ctx, user, "monitor"))
                && (!client.replica() || mayRun(ctx, user, "psync") || mayRun(ctx, user, "sync"));
    }

    private static boolean mayRun(CommandContext ctx, User user, String name) {
        int command = requireNonNull(ctx.services().commands().original(name)).id();
        return user.rights().selectors().stream()
                .anyMatch(selector -> selector.allowsCommand(command));
    }

    private static boolean mayHearAll(
            CommandContext ctx, Subscriber subscriber, User login, Set<User> changed) {
        for (Kind kind : Kind.values()) {
            Need need = kind == Kind.PATTERN ? Need.CHANNEL_PATTERN : Need.CHANNEL;
            for (Bytes name : subscriber.names(kind)) {
                User user = subscriber.earlierUser(kind, name).orElse(login);
                if (changed.contains(user)
                        && !(exists(ctx, user) && mayHear(user, need, name.array()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean mayHear(User user, Need need, byte[] name) {
        return NativeCopy.with(
                name,
                address ->
                        user.rights().selectors().stream()
                                .anyMatch(selector -> selector.allows(need, address, name.length)));
    }
}
