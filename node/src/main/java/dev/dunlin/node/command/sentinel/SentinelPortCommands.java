// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sentinel;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.build.Build;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.sentinel.SentinelView;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// INFO and ROLE as a Sentinel answers them. They show nothing of the node's data, clients or files.
///
/// Thread: handlers run on the node's loop and never block.
public final class SentinelPortCommands {
    private SentinelPortCommands() {}

    /// {@return the rows, fresh for each node because a row counts its calls}
    public static List<Command> table() {
        return List.of(
                command("info", -1, SentinelPortCommands::info, "", LOADING, STALE),
                command("role", 1, SentinelPortCommands::role, "", LOADING, STALE));
    }

    /// {@return the subcommands of CLIENT that libraries send on every connection} They have no effect here: with real tracking, a client
    /// would learn the names of keys.
    public static List<Command> clientOptions() {
        Handler accept = (_, _, reply) -> reply.ok();
        return List.of(
                command("client|tracking", -3, accept, "", LOADING, STALE),
                command("client|caching", 3, accept, "", LOADING, STALE),
                command("client|no-evict", 3, accept, "", LOADING, STALE));
    }

    private static void role(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.array(2);
        reply.bulk("sentinel");
        reply.array(1);
        reply.bulk(ctx.services().settings().get(NetworkDirectives.SENTINEL_PRIMARY_NAME));
    }

    private static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        var text = new StringJoiner("\r\n");
        if (asksFor(args, "server")) {
            text.add(server(ctx));
        }
        if (asksFor(args, "sentinel")) {
            text.add(sentinel(SentinelCommands.listed(ctx)));
        }
        reply.verbatim("txt", text.toString().getBytes(UTF_8));
    }

    private static boolean asksFor(Args args, String section) {
        for (int i = 1; i < args.count(); i++) {
            if (args.is(i, section)
                    || args.is(i, "default")
                    || args.is(i, "all")
                    || args.is(i, "everything")) {
                return true;
            }
        }
        return args.count() == 1;
    }

    private static String server(CommandContext ctx) {
        return lines(
                "# Server",
                "redis_version:" + ctx.services().settings().get(Directives.REDIS_VERSION),
                "redis_mode:sentinel",
                "run_id:" + ctx.services().observation().runId(),
                "tcp_port:" + ctx.services().settings().get(NetworkDirectives.SENTINEL_PORT),
                "dunlin_version:" + Build.VERSION,
                PortRules.ADDRESSES_FIELD + ":" + ClientPerspective.clientAddresses(ctx));
    }

    private static String sentinel(SentinelCommands.@Nullable Listed listed) {
        String head =
                lines(
                        "# Sentinel",
                        "sentinel_masters:" + (listed == null ? 0 : 1),
                        "sentinel_tilt:0",
                        "sentinel_tilt_since_seconds:-1",
                        "sentinel_total_tilt:0",
                        "sentinel_running_scripts:0",
                        "sentinel_scripts_queue_length:0",
                        "sentinel_simulate_failure_flags:0");
        if (listed == null) {
            return head;
        }
        SentinelView view = listed.view();
        return head
                + lines(
                        "master0:name="
                                + view.name()
                                + ",status="
                                + status(listed)
                                + ",address="
                                + view.host(listed.primary())
                                + ":"
                                + view.namedAsPrimary(listed.primary())
                                + ",slaves="
                                + view.replicas().size()
                                + ",sentinels="
                                + (view.otherSentinels().size() + 1));
    }

    private static String status(SentinelCommands.Listed listed) {
        if (listed.primary().flags().isFailed()) {
            return "odown";
        }
        return listed.view().isSuspect(listed.primary()) ? "sdown" : "ok";
    }

    private static String lines(String... lines) {
        return String.join("\r\n", lines) + "\r\n";
    }
}
