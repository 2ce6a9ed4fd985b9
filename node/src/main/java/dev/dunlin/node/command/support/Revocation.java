// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import static java.util.Objects.requireNonNull;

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
import java.util.stream.Stream;

/// Disconnects clients that go on receiving what their users may no longer ask for: messages, the commands of others, the replication stream.
/// All other clients are checked at their next command.
public final class Revocation {
    private Revocation() {}

    /// @param changed users that have been deleted or have new rights
    public static void enforce(CommandContext ctx, Set<User> changed) {
        for (Client client : List.copyOf(ctx.services().clients())) {
            User user = ctx.access().userOf(client);
            if (!client.fromPrimary()
                    && client.port() != PortKind.SENTINEL
                    && changed.contains(user)
                    && !mayStay(ctx, client, user)) {
                ctx.disconnect(client);
            }
        }
    }

    private static boolean mayStay(CommandContext ctx, Client client, User user) {
        return user.equals(ctx.access().users().find(user.name()))
                && (!client.isSubscribed() || mayHearAll(client.subscriber(), user))
                && (!client.monitors() || mayRun(ctx, user, "monitor"))
                && (!client.replica() || mayRun(ctx, user, "psync") || mayRun(ctx, user, "sync"));
    }

    private static boolean mayRun(CommandContext ctx, User user, String name) {
        int command = requireNonNull(ctx.services().commands().original(name)).id();
        return user.rights().selectors().stream()
                .anyMatch(selector -> selector.allowsCommand(command));
    }

    private static boolean mayHearAll(Subscriber subscriber, User user) {
        return Stream.of(Kind.values())
                .allMatch(kind ->
                        subscriber.names(kind).stream()
                                .allMatch(name ->
                                        mayHear(
                                                user,
                                                kind == Kind.PATTERN
                                                        ? Need.CHANNEL_PATTERN
                                                        : Need.CHANNEL,
                                                name.array())));
    }

    private static boolean mayHear(User user, Need need, byte[] name) {
        return NativeCopy.with(
                name,
                address ->
                        user.rights().selectors().stream()
                                .anyMatch(selector -> selector.allows(need, address, name.length)));
    }
}
