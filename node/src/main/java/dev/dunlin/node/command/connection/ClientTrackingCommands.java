// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.connection;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO.
///
/// Thread: handlers run on the node's loop and never block.
final class ClientTrackingCommands {
    private static final RespError NOT_TRACKING =
            RespError.of(
                    "ERR CLIENT CACHING can be called only when the client is in tracking mode with"
                            + " OPTIN or OPTOUT mode enabled");
    private static final RespError NOT_OPTIN =
            RespError.of(
                    "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.");
    private static final RespError NOT_OPTOUT =
            RespError.of(
                    "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");
    private static final RespError NO_REDIRECT_TARGET =
            RespError.of("ERR The client ID you want redirect to does not exist");
    private static final RespError TWO_REDIRECTS =
            RespError.of("ERR A client can only redirect to a single other client");
    private static final RespError PREFIX_WITHOUT_BCAST =
            RespError.of("ERR PREFIX option requires BCAST mode to be enabled");
    private static final RespError OPT_WITH_BCAST =
            RespError.of("ERR OPTIN and OPTOUT are not compatible with BCAST");
    private static final RespError OPTIN_WITH_OPTOUT =
            RespError.of("ERR You can't specify both OPTIN mode and OPTOUT mode");
    private static final RespError OTHER_BCAST =
            RespError.of(
                    "ERR You can't switch BCAST mode on/off before disabling tracking for this client,"
                            + " and then re-enabling it with a different mode.");
    private static final RespError OTHER_OPT =
            RespError.of(
                    "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client,"
                            + " and then re-enabling it with a different mode.");

    /// Each new prefix is compared with all others of its client.
    private static final int PREFIXES_MAX = 4096;

    private static final int PREFIX_BYTES_MAX = 64 * 1024;
    private static final RespError TOO_MANY_PREFIXES =
            RespError.of(
                    "ERR a client may track at most "
                            + PREFIXES_MAX
                            + " prefixes of at most "
                            + PREFIX_BYTES_MAX
                            + " bytes each; use shorter prefixes");

    private @Nullable Client redirect;
    private boolean bcast;
    private boolean optIn;
    private boolean optOut;
    private boolean noLoop;
    private final List<Bytes> prefixes = new ArrayList<>();

    private ClientTrackingCommands() {}

    static void caching(CommandContext ctx, Args args, ReplyWriter reply) {
        Tracker tracker = ctx.client().tracker();
        if (tracker == null) {
            throw new CommandException(NOT_TRACKING);
        }
        boolean yes = args.is(2, "yes");
        if (!yes && !args.is(2, "no")) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (yes && !tracker.options().optIn()) {
            throw new CommandException(NOT_OPTIN);
        }
        if (!yes && !tracker.options().optOut()) {
            throw new CommandException(NOT_OPTOUT);
        }
        tracker.choose();
        reply.ok();
    }

    /// -1 means that the client does not use tracking, 0 that it gets the messages itself.
    static void getRedir(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(ctx.client().redirect());
    }

    static void trackingInfo(CommandContext ctx, Args args, ReplyWriter reply) {
        Tracker tracker = ctx.client().tracker();
        List<String> flags = tracker == null ? List.of("off") : flags(tracker);
        reply.map(3);
        reply.bulk("flags");
        reply.set(flags.size());
        flags.forEach(reply::bulk);
        reply.bulk("redirect");
        reply.integer(ctx.client().redirect());
        reply.bulk("prefixes");
        List<Bytes> shown = tracker == null ? List.of() : tracker.options().prefixes();
        reply.array(shown.size());
        shown.forEach(prefix -> reply.bulk(prefix.array()));
    }

    private static List<String> flags(Tracker tracker) {
        Tracker.Options options = tracker.options();
        List<String> flags = new ArrayList<>(List.of("on"));
        if (options.broadcast()) {
            flags.add("bcast");
        }
        if (options.optIn()) {
            flags.add("optin");
            if (tracker.isChosen()) {
                flags.add("caching-yes");
            }
        }
        if (options.optOut()) {
            flags.add("optout");
            if (tracker.isChosen()) {
                flags.add("caching-no");
            }
        }
        if (options.noLoop()) {
            flags.add("noloop");
        }
        if (tracker.redirectIsGone()) {
            flags.add("broken_redirect");
        }
        return flags;
    }

    static void tracking(CommandContext ctx, Args args, ReplyWriter reply) {
        var options = new ClientTrackingCommands();
        options.parse(ctx, args);
        Client client = ctx.client();
        if (args.is(2, "on")) {
            options.check(client.tracker());
            options.start(ctx, client);
        } else if (args.is(2, "off")) {
            ctx.listeners().stopTracking(client);
        } else {
            throw new CommandException(RespError.SYNTAX);
        }
        reply.ok();
    }

    private void start(CommandContext ctx, Client client) {
        HeapRoom.requireKept(
                client.heap(),
                prefixes.stream()
                        .mapToLong(prefix -> Tracker.PREFIX_BYTES + prefix.length())
                        .sum());
        Tracker old = client.tracker();
        if (old != null) {
            for (Bytes prefix : old.options().prefixes()) {
                if (!prefixes.contains(prefix)) {
                    prefixes.add(prefix);
                }
            }
        }
        if (bcast && prefixes.isEmpty()) {
            prefixes.add(Bytes.wrap(new byte[0]));
        }
        ctx.listeners().stopTracking(client);
        var tracker =
                new Tracker(
                        client.trackingOutlet(),
                        new Tracker.Options(
                                redirect == null ? null : redirect.trackingOutlet(),
                                bcast,
                                List.copyOf(prefixes),
                                optIn,
                                optOut,
                                noLoop),
                        (database, key) -> ctx.access().mayRead(client, database, key),
                        client.heap());
        client.tracker(tracker);
        ctx.services().tracking().start(tracker);
    }

    private void parse(CommandContext ctx, Args args) {
        for (int i = 3; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "redirect")) {
                if (redirect != null) {
                    throw new CommandException(TWO_REDIRECTS);
                }
                redirect = ctx.services().client(args.longAt(++i));
                if (redirect == null) {
                    throw new CommandException(NO_REDIRECT_TARGET);
                }
            } else if (more && args.is(i, "prefix")) {
                CommandException.check(args.bytes(i + 1) <= PREFIX_BYTES_MAX, TOO_MANY_PREFIXES);
                prefixes.add(Bytes.wrap(args.copy(++i)));
            } else if (args.is(i, "bcast")) {
                bcast = true;
            } else if (args.is(i, "optin")) {
                optIn = true;
            } else if (args.is(i, "optout")) {
                optOut = true;
            } else if (args.is(i, "noloop")) {
                noLoop = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
    }

    private void check(@Nullable Tracker old) {
        if (!prefixes.isEmpty() && !bcast) {
            throw new CommandException(PREFIX_WITHOUT_BCAST);
        }
        if (old != null && old.options().broadcast() != bcast) {
            throw new CommandException(OTHER_BCAST);
        }
        if (bcast && (optIn || optOut)) {
            throw new CommandException(OPT_WITH_BCAST);
        }
        if (optIn && optOut) {
            throw new CommandException(OPTIN_WITH_OPTOUT);
        }
        if (old != null
                && ((optIn && old.options().optOut()) || (optOut && old.options().optIn()))) {
            throw new CommandException(OTHER_OPT);
        }
        if (bcast) {
            checkPrefixes(old == null ? List.of() : old.options().prefixes());
        }
    }

    /// A client would hear twice of a key that has two of its beginnings.
    private void checkPrefixes(List<Bytes> old) {
        CommandException.check(old.size() + prefixes.size() <= PREFIXES_MAX, TOO_MANY_PREFIXES);
        for (int i = 0; i < prefixes.size(); i++) {
            for (Bytes other : old) {
                checkPrefixes(prefixes.get(i), other, "an existing prefix");
            }
            for (int j = i + 1; j < prefixes.size(); j++) {
                checkPrefixes(prefixes.get(i), prefixes.get(j), "another provided prefix");
            }
        }
    }

    private static void checkPrefixes(Bytes one, Bytes other, String what) {
        int shorter = Math.min(one.length(), other.length());
        if (java.util.Arrays.equals(one.array(), 0, shorter, other.array(), 0, shorter)) {
            throw new CommandException(
                    RespError.ofBytes(
                            "ERR Prefix '"
                                    + RespError.quoted(one.array(), one.length())
                                    + "' overlaps with "
                                    + what
                                    + " '"
                                    + RespError.quoted(other.array(), other.length())
                                    + "'. Prefixes for a single client must not overlap."));
        }
    }
}
