// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.stored.ConfigurationSync;
import dev.dunlin.node.stored.SyncRules;

/// Keeps a node from serving while its stored configuration may be out of date (ADR 38). Commands wait for one node timeout, and are refused
/// after that.
///
/// Other nodes and the control plane must still get in, because they bring the new version. Their users are never stored.
///
/// Thread: owned by the node's loop.
final class ConfigurationGuard {
    /// Clients know the prefix, and try again.
    static final RespError OUTDATED =
            RespError.of(
                    "LOADING This node waits for the stored configuration of its cluster; see clusterctl check");

    /// One more than the longest name of a stored user.
    private static final int NAME_BYTES_MAX = 257;

    private final ConfigurationSync sync;

    ConfigurationGuard(ConfigurationSync sync) {
        this.sync = sync;
    }

    boolean mustWait(CommandContext ctx, Client client, Command command, Args args) {
        SyncRules.State state = sync.state();
        if (state == SyncRules.State.CURRENT || sync.isOverdue()) {
            return false;
        }
        return dependsOnStoredUser(ctx, client, command, args)
                || (command.showsData()
                        && (state == SyncRules.State.BEHIND
                                || (state == SyncRules.State.UNCONFIRMED
                                        && mayBeDeleted(ctx, client.user()))));
    }

    boolean refuses(CommandContext ctx, Client client, Command command, Args args) {
        return sync.isOverdue()
                && !client.replica()
                && (dependsOnStoredUser(ctx, client, command, args)
                        || (command.showsData() && sync.state() == SyncRules.State.BEHIND));
    }

    private static boolean mayBeDeleted(CommandContext ctx, String user) {
        return !user.equals(User.DEFAULT)
                && !user.equals(ctx.services().settings().get(Directives.MASTER_USER));
    }

    /// A user that this node does not have may have been stored meanwhile.
    private static boolean dependsOnStoredUser(
            CommandContext ctx, Client client, Command command, Args args) {
        String user = userOf(client, command, args);
        return ctx.access().sources().isStored(user)
                || (ctx.access().users().find(user) == null && !user.equals(InternalSecret.USER));
    }

    /// {@return the user as whom the command logs in, or else the client's user}
    private static String userOf(Client client, Command command, Args args) {
        if (command.name().equals("auth")) {
            return args.count() == 3 ? name(args, 1) : User.DEFAULT;
        }
        String user = client.user();
        for (int i = 2; command.name().equals("hello") && i + 1 < args.count(); i += 2) {
            if (args.is(i, "auth")) {
                user = name(args, ++i);
            }
        }
        return user;
    }

    private static String name(Args args, int argument) {
        return args.bytesAsText(argument, NAME_BYTES_MAX);
    }
}
