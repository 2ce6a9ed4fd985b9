// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.ALLOW_APPLY;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.MAY_REPLICATE;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.SKIP_SLOWLOG;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.feed.FeedNotes;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Partner;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FeedData;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// CHANGEFEED and STANDBY, which `clusterctl archive` and `clusterctl standby` send (ADR 63).
///
/// They lack the flag WRITE, because `+@write` must not allow them, and a standby must not refuse them. So they check the node themselves.
/// Like scripts, they may change any key: they wait for the lease, for a commit, and for the last step of a migration.
///
/// Thread: handlers run on the node's loop and never block.
public final class FeedCommands {
    private static final RespError NOT_SERVING =
            RespError.of("TRYAGAIN This node is not a primary that can accept writes now");
    private static final RespError OTHER_ROLE =
            RespError.of("CONFLICT This shard has another role or generation");

    private FeedCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() {
        return List.of(
            container("changefeed", -2, "", List.of(
                //       name                   arity  handler                 category  flags
                command("changefeed|apply",     -2,    ApplyCommand::apply,    "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE, SKIP_SLOWLOG, SKIP_AUDIT).runningScripts(),
                command("changefeed|archived",   3,    FeedCommands::archived, "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE, SKIP_AUDIT),
                command("changefeed|help",       2,    FeedCommands::feedHelp, "",       LOADING, STALE),
                command("changefeed|loaded",    -3,    FeedCommands::loaded,   "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE).runningScripts(),
                command("changefeed|off",        2,    FeedCommands::off,      "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE).runningScripts(),
                command("changefeed|on",        -2,    FeedCommands::on,       "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE).runningScripts(),
                command("changefeed|state",      2,    FeedCommands::state,    "",       ADMIN, NOSCRIPT, NO_MULTI, STALE, SKIP_AUDIT))),
            container("standby", -2, "", List.of(
                command("standby|apply",        -6,    StandbyBatch::apply,    "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE, SKIP_SLOWLOG, SKIP_AUDIT).runningScripts(),
                command("standby|clear",         4,    StandbyBatch::clear,    "",       ADMIN, NOSCRIPT, MAY_REPLICATE, ALLOW_APPLY),
                command("standby|demote",        3,    FeedCommands::demote,   "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE, PLAIN_ARGS).runningScripts(),
                command("standby|help",          2,    FeedCommands::standbyHelp, "",    LOADING, STALE),
                command("standby|pair",         -3,    FeedCommands::pair,     "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE, PLAIN_ARGS)
                        .auditedIf(args -> args.count() == 3).runningScripts(),
                command("standby|role",         -4,    FeedCommands::role,     "",       ADMIN, NOSCRIPT, NO_MULTI, MAY_REPLICATE).runningScripts())));
    }
    // spotless:on

    /// {@return an argument as `parser` reads it}
    static <T> T parsed(Args args, int argument, Function<String, T> parser) {
        try {
            return parser.apply(args.text(argument));
        } catch (IllegalArgumentException _) {
            throw new CommandException(RespError.SYNTAX);
        }
    }

    /// {@return the feed of a primary whose log can take more} Throws otherwise.
    static ChangeFeed changeable(CommandContext ctx) {
        ClusterCommands.member(ctx);
        ChangeFeed feed = ctx.services().changeFeed();
        CommandException.check(feed.serves(), NOT_SERVING);
        RespError refusal = ctx.runner().writeRefusal();
        if (refusal != null
                && !refusal.equals(RespError.STANDBY)
                && !refusal.equals(RespError.NO_ROLE)) {
            throw new CommandException(refusal);
        }
        feed.refresh();
        return feed;
    }

    private static Pairing pairing(CommandContext ctx) {
        return ctx.keyspace().feed().state().pairing();
    }

    private static void state(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterMember member = ClusterCommands.member(ctx);
        NodeServices services = ctx.services();
        services.changeFeed().refresh();
        FeedData data = ctx.keyspace().feed();
        Replication replication = services.replication();
        ReplicationLog log = replication.log();
        var shape =
                new FeedReport.Shape(
                        ctx.isUnsharded(),
                        ctx.keyspace().databases(),
                        services.appendOnly().isOn(),
                        services.inSync().isLossless(),
                        member.view().myReplicas().size(),
                        replication.asPrimary().acks().countAcked(0),
                        !ctx.keyspace().moving().slots().isEmpty()
                                || !ctx.keyspace().openSlots().isEmpty());
        // Until the first mark of a new history, the state does not say how that continues the old
        // one.
        boolean primary =
                !replication.isReplica()
                        && (!data.isOn()
                                || data.state().history().equals(replication.historyId().hex()));
        reply.bulk(
                new FeedReport(
                                data.state(),
                                data.position(),
                                primary,
                                member.view().me().slots(),
                                services.changeFeed().serves(),
                                log.offset(),
                                Math.max(0, log.streamDb()),
                                replication.firstOffsetForFollowers(),
                                services.exactTime().toEpochMilli(),
                                shape,
                                memberOf(ctx, member))
                        .encode());
    }

    private static FeedReport.Member memberOf(CommandContext ctx, ClusterMember member) {
        ClusterIdentity identity = member.view().identity();
        return new FeedReport.Member(
                identity == null ? "" : identity.id(),
                ChangeFeed.asksPartner(ctx.services().settings()),
                ctx.keyspace().isEmpty(),
                ctx.services().settings().get(Directives.STANDBY_REMOTE_DEMOTION),
                ctx.services().changeFeed().clusterRole());
    }

    private static void on(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(
                args.count() == 2 || (args.is(2, "recovered") && args.count() > 3),
                RespError.SYNTAX);
        List<SlotOrigin> recovered = origins(args, 3);
        ChangeFeed feed = changeable(ctx);
        feed.switchOn();
        if (!recovered.isEmpty()) {
            feed.note(notes -> notes.recovering(recovered));
        }
        changed(ctx, reply);
    }

    private static void loaded(CommandContext ctx, Args args, ReplyWriter reply) {
        List<SlotOrigin> loaded = origins(args, 2);
        changeable(ctx).note(notes -> notes.recovering(loaded));
        changed(ctx, reply);
    }

    private static List<SlotOrigin> origins(Args args, int first) {
        CommandException.check(args.count() <= first + FeedNotes.RECOVERED_MAX, RespError.SYNTAX);
        return IntStream.range(first, args.count())
                .mapToObj(argument -> parsed(args, argument, SlotOrigin::parse))
                .toList();
    }

    private static void off(CommandContext ctx, Args args, ReplyWriter reply) {
        ChangeFeed feed = changeable(ctx);
        CommandException.check(pairing(ctx).equals(Pairing.NONE), OTHER_ROLE);
        feed.end();
        changed(ctx, reply);
    }

    private static void archived(CommandContext ctx, Args args, ReplyWriter reply) {
        long untilMs = args.longAt(2);
        ChangeFeed feed = changeable(ctx);
        if (ctx.keyspace().feed().isOn()) {
            feed.archived(untilMs);
        }
        reply.ok();
    }

    /// Makes a shard without a role a part of an active cluster. It needs fewer rights than ROLE, because it changes nothing for clients.
    private static void pair(CommandContext ctx, Args args, ReplyWriter reply) {
        Pairing next = parsed(args, 2, Pairing::parse);
        if (args.count() == 5
                && (args.is(3, "partner") || args.is(3, "answer") || args.is(3, "claim"))) {
            notePartner(ctx, args, next, reply);
            return;
        }
        CommandException.check(next.role() == Pairing.Role.ACTIVE, RespError.SYNTAX);
        if (args.count() > 3) {
            noteStandby(ctx, args, next, reply);
        } else {
            // Only a promotion ends the role that an emptied cluster has kept.
            boolean overruled = !next.forced() && changeable(ctx).clusterRole().overrules(next);
            changeRole(
                    ctx,
                    !overruled && pairing(ctx).allows(Pairing.Verb.PAIR, next),
                    next,
                    StandbyPosition.NONE,
                    reply);
        }
    }

    /// It is a form of PAIR, so that the rights of an existing link user allow it.
    private static void noteStandby(
            CommandContext ctx, Args args, Pairing expected, ReplyWriter reply) {
        CommandException.check(args.count() == 5, RespError.SYNTAX);
        var standby = new FollowerNote(parsed(args, 4, FollowerNote::decode), args.longAt(3));
        ChangeFeed feed = changeable(ctx);
        CommandException.check(pairing(ctx).equals(expected), OTHER_ROLE);
        feed.note(notes -> notes.withStandby(standby));
        reply.ok();
    }

    /// A member of a pair stores who the other one is. A shard without a role stores what the other has answered.
    /// A standby stores which run of a switchover has come first.
    private static void notePartner(
            CommandContext ctx, Args args, Pairing expected, ReplyWriter reply) {
        UnaryOperator<FeedNotes> change;
        if (args.is(3, "partner")) {
            Partner partner = parsed(args, 4, Partner::parse);
            CommandException.check(expected.isInPair() && partner.isKnown(), RespError.SYNTAX);
            change = notes -> notes.naming(partner);
        } else if (args.is(3, "claim")) {
            String run = args.text(4);
            CommandException.check(
                    expected.role() == Pairing.Role.STANDBY && Ids.valid(run), RespError.SYNTAX);
            change = notes -> notes.claimedBy(run);
        } else {
            PartnerAnswer answer =
                    PartnerAnswer.parse(args.text(4))
                            .orElseThrow(() -> new CommandException(RespError.SYNTAX));
            CommandException.check(expected.equals(Pairing.NONE), RespError.SYNTAX);
            change = notes -> notes.answered(answer);
        }
        ChangeFeed feed = changeable(ctx);
        CommandException.check(pairing(ctx).equals(expected), OTHER_ROLE);
        feed.note(change);
        if (args.is(3, "answer") && args.is(4, PartnerAnswer.ENDED.encode())) {
            feed.leavePair();
        }
        changed(ctx, reply);
    }

    /// Stops the writes of an active shard, for a switchover or because the other cluster has a later generation.
    private static void demote(CommandContext ctx, Args args, ReplyWriter reply) {
        Pairing next = parsed(args, 2, Pairing::parse);
        CommandException.check(next.role() == Pairing.Role.DEMOTED, RespError.SYNTAX);
        changeRole(
                ctx,
                pairing(ctx).allows(Pairing.Verb.DEMOTE, next),
                next,
                StandbyPosition.NONE,
                reply);
    }

    private static void role(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(args.count() <= 5, RespError.SYNTAX);
        Pairing expected = parsed(args, 2, Pairing::parse);
        Pairing next = parsed(args, 3, Pairing::parse);
        // A shard without slots is left out of changes, so its role may be any earlier one.
        boolean allowed =
                expected.allows(Pairing.Verb.ROLE, next)
                        || ClusterCommands.member(ctx).view().me().slots().isEmpty();
        changeRole(
                ctx,
                allowed && pairing(ctx).equals(expected),
                next,
                args.count() == 5 ? parsed(args, 4, StandbyPosition::parse) : StandbyPosition.NONE,
                reply);
    }

    /// A shard that has the new role already agrees, so a command may be repeated after a lost reply.
    private static void changeRole(
            CommandContext ctx,
            boolean allowed,
            Pairing next,
            StandbyPosition position,
            ReplyWriter reply) {
        ChangeFeed feed = changeable(ctx);
        if (!pairing(ctx).equals(next)) {
            CommandException.check(allowed, OTHER_ROLE);
            feed.pair(next, position);
        }
        changed(ctx, reply);
    }

    /// The next save point must save the change.
    private static void changed(CommandContext ctx, ReplyWriter reply) {
        ctx.countChanges(1);
        // The marks are the effects.
        ctx.effects().none();
        reply.ok();
    }

    private static void feedHelp(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "CHANGEFEED",
                List.of(
                        "STATE",
                        "    Return the state of this shard's change feed. clusterctl archive and clusterctl standby read it.",
                        "ON [RECOVERED <origin> ...]",
                        "    Log times and the owners of slots, and keep a longer backlog. RECOVERED records which writes of a lost shard were loaded.",
                        "OFF",
                        "    Stop that. The shard must have no role in a pair of clusters.",
                        "LOADED <origin> [<origin> ...]",
                        "    Record which writes a recovery has loaded from a backup. The feed may be off.",
                        "ARCHIVED <unix-time-milliseconds>",
                        "    Record up to when the archive has the writes. 0 means that there is no archive.",
                        "APPLY [<db> <count> <word> ...]",
                        "    Run writes of another log as a replica does. clusterctl restore and clusterctl import send it.",
                        "APPLY (KEEP-EXPIRED <unix-time-milliseconds>|OVERFILL)",
                        "    While this connection is open, keep what expires from that time on; or let its writes exceed maxmemory by a sixteenth."));
    }

    private static void standbyHelp(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "STANDBY",
                List.of(
                        "PAIR <pairing> [<unix-time-milliseconds> <address>]",
                        "    Make a shard without a role a part of an active cluster, or record how far its standby is. clusterctl standby sends these subcommands.",
                        "PAIR <pairing> (PARTNER <partner>|ANSWER <answer>)",
                        "    Record which cluster the other one is, or what it has answered.",
                        "PAIR <pairing> CLAIM <run>",
                        "    Reserve a standby's generation for one run of a switchover. The first claim stays.",
                        "DEMOTE <pairing>",
                        "    Stop the writes of an active shard.",
                        "ROLE <expected-pairing> <pairing> [<position>]",
                        "    Give the shard any other role.",
                        "APPLY <pairing> <expected-version> <slots> <position> [<db> <count> <word> ...]",
                        "    Apply writes of the source, and store the position after them.",
                        "CLEAR <slots> <db>",
                        "    Delete the keys of slots. Allowed only within APPLY."));
    }
}
