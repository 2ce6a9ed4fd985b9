// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;
import static dev.dunlin.node.command.scripting.Scripting.guarded;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.scripting.Scripting;
import dev.dunlin.node.command.support.DiskWait;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.stored.ConfigurationRefused;
import dev.dunlin.node.stored.ConfigurationStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// STOREDCONFIG, with which a control plane reads and replaces the node's copy of the stored configuration (ADR 38).
///
/// It is not a subcommand of CLUSTER or CONFIG, because an ACL rule such as `+cluster` must not allow anybody to create users.
///
/// Thread: handlers run on the node's loop. APPLY blocks it until the file is written.
public final class StoredConfigCommands {
    /// A text is parsed, compared with the stored one, and written again.
    private static final int TEXT_COPIES = 16;

    private static final int SECRET_BYTES_MAX = 512;
    private static final Pattern SECRET = Pattern.compile("[!-~]{1," + SECRET_BYTES_MAX + "}");

    private StoredConfigCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() {
        return List.of(
        container("storedconfig", -2, "", List.of(
        //       name                  arity  handler                               category  flags
        command("storedconfig|apply",  -3,    guarded(StoredConfigCommands::apply), "",       ADMIN, NOSCRIPT, NO_MULTI, STALE)
                .showing(argument -> argument > 2)
                .hiding(Secrets.from(2)).runningScripts(),
        command("storedconfig|check",  -3,    guarded(StoredConfigCommands::check), "",       ADMIN, NOSCRIPT, NO_MULTI, STALE, SKIP_AUDIT)
                .hiding(Secrets.from(2)).runningScripts(),
        command("storedconfig|get",     2,    StoredConfigCommands::get,            "",       ADMIN, NOSCRIPT, LOADING, STALE, SKIP_AUDIT),
        command("storedconfig|getsecret", 3,  StoredConfigCommands::getSecret,      "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE),
        command("storedconfig|setsecret", -4, StoredConfigCommands::setSecret,      "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE)
                .hiding(Secrets.from(2)),
        command("storedconfig|probe",   2,    StoredConfigCommands::probe,          "",       ADMIN, NOSCRIPT, NO_MULTI, STALE, SKIP_AUDIT),
                command("storedconfig|help",    2,    StoredConfigCommands::help,           "",       LOADING, STALE))));
    }
    // spotless:on

    private static ConfigurationStore store(CommandContext ctx) {
        CommandException.check(ctx.services().clusterEnabled(), RespError.CLUSTER_DISABLED);
        return ctx.services().storedConfiguration();
    }

    private static void get(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.bulk(store(ctx).current().text().getBytes(ISO_8859_1));
    }

    /// The secret opens as much as the password does, so it is shown only to those who may read that.
    private static void getSecret(CommandContext ctx, Args args, ReplyWriter reply) {
        String fileName = secretFileName(ctx, args);
        Users users = ctx.access().users();
        User caller = users.find(ctx.client().user());
        if (caller == null || !users.mayRun(caller, "config|get")) {
            throw new CommandException(
                    RespError.of(
                            "NOPERM the bus secret is shown only to users who may run CONFIG GET"));
        }
        BusSecrets secrets = ctx.services().network().busGuard().storedSecrets(fileName);
        List<String> all = secrets == null ? List.of() : secrets.all();
        reply.array(all.size());
        all.forEach(secret -> reply.bulk(secret.getBytes(UTF_8)));
    }

    private static void setSecret(CommandContext ctx, Args args, ReplyWriter reply) {
        String fileName = secretFileName(ctx, args);
        CommandException.check(args.count() <= 3 + BusSecrets.COUNT_MAX, RespError.SYNTAX);
        List<String> lines =
                IntStream.range(3, args.count())
                        .mapToObj(i -> args.bytesAsText(i, SECRET_BYTES_MAX + 1))
                        .toList();
        if (!lines.stream().allMatch(SECRET.asMatchPredicate())) {
            throw refusal(
                    "a secret has up to "
                            + SECRET_BYTES_MAX
                            + " printable ASCII characters, without spaces");
        }
        try {
            ctx.services().network().busGuard().store(fileName, BusSecrets.parse(lines, fileName));
        } catch (IOException e) {
            throw refusal("cannot store the bus secret: " + e.getMessage());
        }
        reply.ok();
    }

    private static String secretFileName(CommandContext ctx, Args args) {
        CommandException.check(ctx.services().clusterEnabled(), RespError.CLUSTER_DISABLED);
        String name = args.text(2);
        if (!StoredBusSecret.isFileName(name)) {
            throw refusal("not the name of a stored bus secret");
        }
        return name;
    }

    private static void probe(CommandContext ctx, Args args, ReplyWriter unused) {
        CommandException.check(ctx.services().clusterEnabled(), RespError.CLUSTER_DISABLED);
        ClusterMember member = ctx.services().cluster();
        var wait = new DiskWait(ctx.client());
        if (member == null
                || !ctx.services()
                        .restartProbe()
                        .run(member, results -> wait.end(reply -> write(results, reply)))) {
            throw refusal("the node cannot start a probe now" + Phrase.TRY_AGAIN);
        }
        ctx.client().block(wait);
    }

    private static void write(List<ProbeResult> results, ReplyWriter reply) {
        reply.array(results.size());
        for (ProbeResult result : results) {
            reply.array(3);
            reply.bulk(result.kind().name());
            reply.bulk(result.subject().getBytes(ISO_8859_1));
            reply.bulk(result.text().getBytes(UTF_8));
        }
    }

    private static void check(CommandContext ctx, Args args, ReplyWriter reply) {
        ConfigurationStore store = store(ctx);
        boolean values = args.count() == 4 && args.is(3, "values");
        CommandException.check(args.count() == 3 || values, RespError.SYNTAX);
        StoredConfiguration next = parse(args);
        requireValid(ctx, store, next);
        if (!values) {
            reply.ok();
            return;
        }
        Map<ConfigItem, String> preview;
        try {
            preview = store.preview(next, ctx.access().sources());
        } catch (ConfigurationRefused e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
        reply.map(preview.size());
        preview.forEach((item, value) -> {
            reply.bulk(item.toString().getBytes(ISO_8859_1));
            reply.bulk(value.getBytes(ISO_8859_1));
        });
    }

    private static void apply(CommandContext ctx, Args args, ReplyWriter reply) {
        ConfigurationStore store = store(ctx);
        boolean force = args.count() == 4 && args.is(3, "force");
        CommandException.check(args.count() == 3 || force, RespError.SYNTAX);
        StoredConfiguration next = parse(args);
        if (!next.equals(store.current())) {
            if (!force && next.version() <= store.current().version()) {
                throw refusal(
                        "this node already has another stored configuration, version "
                                + store.current().version());
            }
            requireValid(ctx, store, next);
            try {
                store.apply(next, ctx.access().sources());
            } catch (ConfigurationRefused e) {
                throw refusal(String.valueOf(e.getMessage()));
            }
            ctx.services().writeStoredLibraries();
        }
        reply.ok();
    }

    private static StoredConfiguration parse(Args args) {
        HeapRoom.require(
                (long) TEXT_COPIES * Math.min(args.bytes(2), StoredConfiguration.BYTES_MAX));
        try {
            return StoredConfiguration.parse(
                    args.bytesAsText(2, StoredConfiguration.BYTES_MAX + 1));
        } catch (IllegalArgumentException e) {
            throw refusal("not a stored configuration: " + e.getMessage());
        }
    }

    private static void requireValid(
            CommandContext ctx, ConfigurationStore store, StoredConfiguration next) {
        try {
            store.check(next, ctx.access().sources(), ctx.client().user());
        } catch (ConfigurationRefused e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
        var libraries = new TreeMap<String, byte[]>();
        next.setSince(store.current())
                .forEach((item, value) -> {
                    if (item.kind() == ConfigItem.Kind.LIBRARY) {
                        libraries.put(item.name(), value.getBytes(ISO_8859_1));
                    }
                });
        Scripting.checkLibraries(
                ctx,
                libraries,
                next.removedSince(store.current()).stream()
                        .filter(item -> item.kind() == ConfigItem.Kind.LIBRARY)
                        .map(ConfigItem::name)
                        .toList());
    }

    private static CommandException refusal(String reason) {
        return new CommandException(RespError.ofBytes("ERR " + reason));
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "STOREDCONFIG",
                List.of(
                        "GET",
                        "    Return the stored settings, users and function libraries. clusterctl config, user and function change them.",
                        "CHECK <text> [VALUES]",
                        "    Check that this node can use a new version. With VALUES, return the settings and users that it would have.",
                        "APPLY <text> [FORCE]",
                        "    Apply and store a new version. With FORCE, its number need not be higher.",
                        "GETSECRET <file>",
                        "    Return the bus secrets in use, if they are from this file of the stored configuration.",
                        "SETSECRET <file> <secret> [<secret> ...]",
                        "    Write that file. The node uses it once the stored configuration names it.",
                        "PROBE",
                        "    Read the files as a restart would, and try new connections to other nodes with them. Nothing is changed."));
    }
}
