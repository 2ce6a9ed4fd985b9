// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Setting;

/// Whether a client may use a command that an operator must allow first, such as DEBUG.
final class Protection {
    private Protection() {}

    /// @param switchSetting `no`, `yes`, or `local` for clients of this machine
    static boolean allows(CommandContext ctx, Setting<String> switchSetting) {
        return switch (ctx.services().settings().get(switchSetting)) {
            case "yes" -> true;
            case "local" -> isLocal(ctx.client().link().peerAddress());
            default -> false;
        };
    }

    private static boolean isLocal(String address) {
        // The address of a client of the Unix socket is its path.
        return address.startsWith("/") || Hosts.isLoopback(Hosts.of(address));
    }
}
