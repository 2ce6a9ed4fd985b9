// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.observe.HeavyKeys;
import dev.dunlin.node.observe.HotKeySession;
import dev.dunlin.node.observe.ProcessStats;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// HOTKEYS, as in Redis 8.8: finds the keys that take the most CPU time and network bytes.
///
/// Thread: handlers run on the node's loop.
public final class HotKeyCommands {
    private static final RespError ALREADY_ACTIVE =
            RespError.of("ERR hotkey tracking session already in progress");
    private static final RespError STILL_ACTIVE =
            RespError.of("ERR hotkey tracking session in progress, stop tracking first");

    private HotKeyCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() {
        return List.of(
        container("hotkeys", -2, "", List.of(
        //       name             arity  handler                 category  flags
        command("hotkeys|get",     2,    HotKeyCommands::get,    "",       ADMIN, NOSCRIPT, SKIP_AUDIT),
        command("hotkeys|help",    2,    HotKeyCommands::help,   "",       LOADING, STALE),
        command("hotkeys|reset",   2,    HotKeyCommands::reset,  "",       ADMIN, NOSCRIPT),
        command("hotkeys|start",  -2,    HotKeyCommands::start,  "",       ADMIN, NOSCRIPT),
        command("hotkeys|stop",    2,    HotKeyCommands::stop,   "",       ADMIN, NOSCRIPT))));
    }
    // spotless:on

    private static @Nullable HotKeySession active(CommandContext ctx) {
        HotKeySession session = ctx.services().observation().hotKeys();
        return session != null && session.isActive() ? session : null;
    }

    private static void start(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(active(ctx) == null, ALREADY_ACTIVE);
        ctx.services()
                .observation()
                .hotKeys(
                        new HotKeySession(
                                HotKeyOptions.parse(ctx, args),
                                ctx.random(),
                                ctx.unixMs(),
                                ctx.steadyMs()));
        reply.ok();
    }

    private static void stop(CommandContext ctx, Args args, ReplyWriter reply) {
        HotKeySession session = active(ctx);
        if (session == null) {
            reply.nil();
        } else {
            session.stop(ctx.steadyMs());
            reply.ok();
        }
    }

    private static void reset(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(active(ctx) == null, STILL_ACTIVE);
        ctx.services().observation().hotKeys(null);
        reply.ok();
    }

    private static void get(CommandContext ctx, Args args, ReplyWriter reply) {
        HotKeySession session = ctx.services().observation().hotKeys();
        if (session == null) {
            reply.nil();
            return;
        }
        HotKeySession.Options options = session.options();
        Map<String, Long> totals = totals(session, ctx.steadyMs());
        reply.array(1);
        reply.map(3 + totals.size() + (options.cpu() ? 1 : 0) + (options.net() ? 1 : 0));
        reply.bulk("tracking-active");
        reply.integer(session.isActive() ? 1 : 0);
        reply.bulk("sample-ratio");
        reply.integer(options.sampleRatio());
        reply.bulk("selected-slots");
        writeRanges(options.slots().isEmpty() ? HotKeyOptions.served(ctx) : options.slots(), reply);
        totals.forEach((name, value) -> {
            reply.bulk(name);
            reply.integer(value);
        });
        if (options.cpu()) {
            reply.bulk("by-cpu-time-us");
            writeKeys(session.byNanoseconds(), 1000, reply);
        }
        if (options.net()) {
            reply.bulk("by-net-bytes");
            writeKeys(session.byBytes(), 1, reply);
        }
    }

    private static Map<String, Long> totals(HotKeySession session, long steadyMs) {
        HotKeySession.Options options = session.options();
        var groups = new LinkedHashMap<String, HotKeySession.Total>();
        if (!options.slots().isEmpty()) {
            if (options.sampleRatio() > 1) {
                groups.put("sampled-commands-selected-slots", session.sampled());
            }
            groups.put("all-commands-selected-slots", session.selected());
        }
        groups.put("all-commands-all-slots", session.all());
        var totals = new LinkedHashMap<String, Long>();
        groups.forEach((name, total) -> totals.put(name + "-us", total.microseconds()));
        groups.forEach((name, total) -> totals.put("net-bytes-" + name, total.bytes()));
        totals.put("collection-start-time-unix-ms", session.startUnixMs());
        totals.put("collection-duration-ms", session.durationMs(steadyMs));
        if (options.cpu()) {
            ProcessStats.CpuTime cpu = session.processCpu();
            totals.put("total-cpu-time-user-ms", Math.round(cpu.user() * 1000));
            totals.put("total-cpu-time-sys-ms", Math.round(cpu.system() * 1000));
        }
        if (options.net()) {
            totals.put("total-net-bytes", session.bytesOfKeys());
        }
        return totals;
    }

    private static void writeRanges(SlotSet slots, ReplyWriter reply) {
        List<SlotRange> ranges = slots.ranges();
        reply.array(ranges.size());
        for (SlotRange range : ranges) {
            reply.array(Math.min(2, range.count()));
            reply.integer(range.first());
            if (range.count() > 1) {
                reply.integer(range.last());
            }
        }
    }

    private static void writeKeys(HeavyKeys keys, long divisor, ReplyWriter reply) {
        List<HeavyKeys.Key> top = keys.top();
        reply.array(2L * top.size());
        for (HeavyKeys.Key key : top) {
            reply.bulk(key.name().getBytes(ISO_8859_1));
            reply.integer(key.weight() / divisor);
        }
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "HOTKEYS",
                List.of(
                        "START METRICS <count> [CPU] [NET] [COUNT <keys>] [DURATION <seconds>] [SAMPLE <ratio>] [SLOTS <count> <slot> ...]",
                        "    Start to track the keys that take the most CPU time or network bytes.",
                        "    * COUNT: how many keys to report, 1 to 64 (default: 10).",
                        "    * DURATION: stop after this time (default: never).",
                        "    * SAMPLE: count the keys of one in <ratio> commands (default: 1).",
                        "    * SLOTS: count only keys of these slots. Only in cluster mode.",
                        "STOP",
                        "    Stop tracking, and keep the results.",
                        "GET",
                        "    Return the results so far.",
                        "RESET",
                        "    Discard the results of a stopped session."));
    }
}
