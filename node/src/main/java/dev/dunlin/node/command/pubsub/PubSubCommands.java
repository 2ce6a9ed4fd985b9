// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.pubsub;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ALLOW_SUBSCRIBED;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.MAY_REPLICATE;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.PUBSUB;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.clusterbus.wire.BusCodec;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.acl.Need;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.pubsub.Subscriber;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;

/// SUBSCRIBE, PUBLISH and PUBSUB, with their forms for patterns and for shard channels.
///
/// Thread: handlers run on the node's loop and never block.
public final class PubSubCommands {
    /// A message for other nodes is on the Java heap for a moment, which must not fill up.
    private static final long BUS_BYTES_MAX =
            Math.min(BusCodec.PUBLISH_MESSAGE_BYTES_MAX, HeapBudget.queueBytesMax());

    private static final RespError TOO_LONG_FOR_BUS =
            RespError.of(
                    "ERR a message to the other nodes of a cluster may have at most "
                            + BUS_BYTES_MAX
                            + " bytes");
    private static final RespError NAME_TOO_LONG =
            RespError.of(
                    "ERR a channel or pattern may have at most "
                            + PubSub.NAME_BYTES_MAX
                            + " bytes");
    private static final RespError NO_ROOM =
            RespError.of(
                    "ERR no memory for more subscriptions; use patterns, or start the node with a"
                            + " larger DUNLIN_HEAP");

    private PubSubCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name            arity  keys                       handler                          category  flags
        command("subscribe",     -2,                               subscribe(Kind.CHANNEL),         "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED)
                .reaching(Reach.all(Need.CHANNEL)),
        command("psubscribe",    -2,                               subscribe(Kind.PATTERN),         "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED)
                .reaching(Reach.all(Need.CHANNEL_PATTERN)),
        command("ssubscribe",    -2,    KeySpec.all("not_key"),    subscribe(Kind.SHARD_CHANNEL),   "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED)
                .reaching(Reach.all(Need.CHANNEL)),
        command("unsubscribe",   -1,                               unsubscribe(Kind.CHANNEL),       "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED),
        command("punsubscribe",  -1,                               unsubscribe(Kind.PATTERN),       "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED),
        command("sunsubscribe",  -1,    KeySpec.all("not_key"),    unsubscribe(Kind.SHARD_CHANNEL), "",       PUBSUB, NOSCRIPT, LOADING, STALE, ALLOW_SUBSCRIBED),
        command("publish",        3,                               publish(Kind.CHANNEL),           "",       PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE)
                .reaching((args, to) -> to.name(1, Need.CHANNEL)),
        command("spublish",       3,    KeySpec.first("not_key"),  publish(Kind.SHARD_CHANNEL),     "",       PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE)
                .reaching((args, to) -> to.name(1, Need.CHANNEL)),
        container("pubsub",      -2, "", List.of(
            command("pubsub|channels",      -2, names(Kind.CHANNEL),             "", PUBSUB, LOADING, STALE),
            command("pubsub|help",           2, PubSubCommands::help,            "", LOADING, STALE),
            command("pubsub|numpat",         2, PubSubCommands::patternCount,    "", PUBSUB, LOADING, STALE),
            command("pubsub|numsub",        -2, subscribers(Kind.CHANNEL),       "", PUBSUB, LOADING, STALE),
            command("pubsub|shardchannels", -2, names(Kind.SHARD_CHANNEL),       "", PUBSUB, LOADING, STALE),
            command("pubsub|shardnumsub",   -2, subscribers(Kind.SHARD_CHANNEL), "", PUBSUB, LOADING, STALE)))); }
    // spotless:on

    private static Handler subscribe(Kind kind) {
        return (ctx, args, reply) -> {
            PubSub pubSub = ctx.pubSubOf(ctx.client());
            Subscriber subscriber = ctx.client().subscriber();
            requireRoom(ctx, args);
            writeWaiting(ctx, subscriber, reply);
            for (int i = 1; i < args.count(); i++) {
                pubSub.subscribe(subscriber, kind, Bytes.wrap(args.copy(i)), args.slot(i));
                reply.push(3);
                reply.bulk(kind.subscribed());
                reply.bulk(args.address(i), args.bytes(i));
                reply.integer(subscriber.count(kind));
            }
            ctx.runner().keepWritten(reply);
        };
    }

    private static void requireRoom(CommandContext ctx, Args args) {
        long bytes = 0;
        for (int i = 1; i < args.count(); i++) {
            if (args.bytes(i) > PubSub.NAME_BYTES_MAX) {
                throw new CommandException(NAME_TOO_LONG);
            }
            bytes += Subscriber.SUBSCRIPTION_BYTES + args.bytes(i);
        }
        if (!ctx.client().heap().hasRoom(bytes)) {
            throw new CommandException(NO_ROOM);
        }
    }

    private static Handler unsubscribe(Kind kind) {
        return (ctx, args, reply) -> {
            Subscriber subscriber = ctx.client().subscriber();
            writeWaiting(ctx, subscriber, reply);
            List<Bytes> names =
                    new ArrayList<>(args.count() > 1 ? List.of() : subscriber.names(kind));
            for (int i = 1; i < args.count(); i++) {
                names.add(Bytes.wrap(args.copy(i)));
            }
            for (Bytes name : names) {
                ctx.pubSubOf(ctx.client()).unsubscribe(subscriber, kind, name);
                subscriber.writeEnd(reply, kind, name);
            }
            if (names.isEmpty()) {
                subscriber.writeEnd(reply, kind, null);
            }
            ctx.runner().keepWritten(reply);
        };
    }

    /// Messages that were published before this command come before its reply. Within a transaction they have to come after it.
    private static void writeWaiting(CommandContext ctx, Subscriber subscriber, ReplyWriter reply) {
        if (!ctx.inTransaction()) {
            subscriber.writeWaiting(reply);
        }
    }

    private static Handler publish(Kind kind) {
        return (ctx, args, reply) -> {
            ClusterMember member = ctx.services().cluster();
            if (member != null) {
                publishToOthers(ctx, member, kind, args);
            } else {
                ctx.runner().requireRoomForMessage();
                ctx.effects().message();
            }
            reply.integer(
                    ctx.services()
                            .pubSub()
                            .publish(
                                    kind,
                                    args.address(1),
                                    args.bytes(1),
                                    args.address(2),
                                    args.bytes(2)));
            if (ctx.client().isSubscribed() && !ctx.client().wantsNoReply()) {
                // Its own message follows the reply at once, and must not be dropped with it.
                writeWaiting(ctx, ctx.client().subscriber(), reply);
            }
        };
    }

    private static void publishToOthers(
            CommandContext ctx, ClusterMember member, Kind kind, Args args) {
        if (member.view().nodes().size() == 1) {
            return;
        }
        if ((long) args.bytes(1) + args.bytes(2) > BUS_BYTES_MAX) {
            throw new CommandException(TOO_LONG_FOR_BUS);
        }
        var body = new PublishBody(Bytes.wrap(args.copy(1)), Bytes.wrap(args.copy(2)));
        Runnable publish = () -> member.bus().publish(kind == Kind.SHARD_CHANNEL, body);
        if (ctx.client().sender().awaitsCommit()) {
            ctx.services()
                    .inSync()
                    .publishAfterCommit((long) args.bytes(1) + args.bytes(2), publish);
        } else {
            publish.run();
        }
    }

    private static Handler names(Kind kind) {
        return (ctx, args, reply) -> {
            if (args.count() > 3) {
                throw new CommandException(RespError.wrongSubcommand(args.text(1), "PUBSUB"));
            }
            PubSub pubSub = ctx.services().pubSub();
            List<Bytes> shown = new ArrayList<>();
            if (args.count() == 2) {
                pubSub.names(kind).forEach(shown::add);
            } else {
                var pattern = new Glob(args.copy(2));
                pubSub.names(kind)
                        .forEach(name -> {
                            if (matches(pattern, name)) {
                                shown.add(name);
                            }
                        });
            }
            reply.array(shown.size());
            shown.forEach(name -> reply.bulk(name.array()));
        };
    }

    private static boolean matches(Glob pattern, Bytes name) {
        return NativeCopy.with(name.array(), address -> pattern.matches(address, name.length()));
    }

    private static Handler subscribers(Kind kind) {
        return (ctx, args, reply) -> {
            reply.array(2L * (args.count() - 2));
            for (int i = 2; i < args.count(); i++) {
                reply.bulk(args.address(i), args.bytes(i));
                boolean known = args.bytes(i) <= PubSub.NAME_BYTES_MAX;
                reply.integer(
                        known
                                ? ctx.services()
                                        .pubSub()
                                        .subscriberCount(kind, Bytes.wrap(args.copy(i)))
                                : 0);
            }
        };
    }

    private static void patternCount(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(ctx.services().pubSub().nameCount(Kind.PATTERN));
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "PUBSUB",
                List.of(
                        "CHANNELS [<pattern>]",
                        "    Return the currently active channels matching a <pattern> (default: '*').",
                        "NUMPAT",
                        "    Return number of subscriptions to patterns.",
                        "NUMSUB [<channel> ...]",
                        "    Return the number of subscribers for the specified channels, excluding",
                        "    pattern subscriptions(default: no channels).",
                        "SHARDCHANNELS [<pattern>]",
                        "    Return the currently active shard level channels matching a <pattern> (default: '*').",
                        "SHARDNUMSUB [<shardchannel> ...]",
                        "    Return the number of subscribers for the specified shard level channel(s)"));
    }
}
