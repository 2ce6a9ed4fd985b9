// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.acl.Denial;
import dev.dunlin.node.acl.DenialLog;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.UserInfo;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.acl.UserStats;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.services.CurrentCall;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ClientLine;
import dev.dunlin.node.command.session.Transaction;
import dev.dunlin.node.command.table.CheckedCall;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.resp.RespError;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Logs clients in, and checks their commands against the rights of their users.
///
/// Thread: owned by the node's loop.
public final class AccessControl {
    private static final RespError WRONG_SECRET =
            RespError.of("WRONGPASS invalid internal password");
    private static final RespError ONLY_MIGRATION =
            RespError.of("NOPERM an internal connection may only migrate slots");

    private final CurrentCall ctx;
    private final CommandAudit audit;
    private final Users users;
    private final UserSources sources;
    private final DenialLog log;
    private final CheckedCall call;

    /// Takes the counts of replicated, imported and loaded commands, which no user of this node has sent, and those of replicas' links.
    private final UserStats ofNobody = new UserStats();

    public AccessControl(CurrentCall ctx, CommandAudit audit, int databases) {
        this.ctx = ctx;
        this.audit = audit;
        Settings settings = ctx.services().settings();
        users =
                new Users(
                        ctx.services().commands().catalog(),
                        () ->
                                settings.get(AccessDirectives.ACL_PUBSUB_DEFAULT)
                                        .equals("allchannels"),
                        ctx.services().heap().open());
        log = new DenialLog(ctx.services().heap().open());
        sources = new UserSources(users, settings);
        call = new CheckedCall(databases);
    }

    public Users users() {
        return users;
    }

    public UserSources sources() {
        return sources;
    }

    public DenialLog log() {
        return log;
    }

    /// {@return whose rights hold for a client, or for the script that it runs}
    public User userOf(Client client) {
        User user = client.sender().login();
        return user == null ? users.defaultUser() : user;
    }

    /// {@return what counts for a client, or for the script that it runs}
    public UserStats statsOf(Client client) {
        return client.fromPrimary() || client.replica() ? ofNobody : userOf(client).stats();
    }

    /// {@return what the running command may report about users}
    public UserInfo info() {
        return new UserInfo(users, userOf(ctx.client()));
    }

    /// {@return whether the client must log in before it may do anything else}
    public boolean mustLogIn(Client client) {
        return !client.authenticated()
                && (client.port() == PortKind.SENTINEL
                        ? !sentinelPassword().isEmpty()
                        : users.requiresAuthentication());
    }

    /// {@return whether the client has the limits of an unauthenticated connection} An open Sentinel port does not lift them.
    public boolean isAnonymous(Client client) {
        return !client.authenticated()
                && (client.port() == PortKind.SENTINEL || users.requiresAuthentication());
    }

    /// {@return whether AUTH without a user name has a password to check}
    public boolean hasDefaultPassword(Client client) {
        return client.port() == PortKind.SENTINEL
                ? !sentinelPassword().isEmpty()
                : users.defaultUser().rights().needsPassword();
    }

    private String sentinelPassword() {
        return ctx.services().settings().get(NetworkDirectives.SENTINEL_PASSWORD);
    }

    /// The Sentinel port has one user, which may have a second name. As in Redis, it accepts any password while it needs none.
    private void logInAtSentinel(Args args, String command, String userName, String secret) {
        String password = sentinelPassword();
        String ownName = ctx.services().settings().get(NetworkDirectives.SENTINEL_USER);
        boolean exists =
                userName.equals(User.DEFAULT)
                        || (!ownName.isEmpty()
                                && userName.equals(
                                        new String(ownName.getBytes(UTF_8), ISO_8859_1)));
        if (!exists
                || !(password.isEmpty()
                        || MessageDigest.isEqual(
                                secret.getBytes(ISO_8859_1), password.getBytes(UTF_8)))) {
            note(
                    ctx.client(),
                    new DenialLog.Event(
                            Denial.Reason.AUTH,
                            context(ctx.client()),
                            shown(args, 0),
                            User.DEFAULT));
            auditLogin(command, userName, exists);
            throw new CommandException(RespError.WRONG_PASS);
        }
        if (!password.isEmpty()) {
            ctx.client().logIn(users.defaultUser());
            audit.loggedIn(ctx.client(), command);
        }
    }

    /// Logs in the client whose command is running.
    ///
    /// @param command the original name of that command
    /// @param name position of the user's name, 0 for `default`
    /// @throws CommandException WRONGPASS; the client remains the user that it was
    public void logIn(String command, Args args, int name, int password) {
        String userName = name == 0 ? User.DEFAULT : args.bytesAsText(name, Users.RULE_BYTES_MAX);
        String secret = args.bytesAsText(password, Users.RULE_BYTES_MAX);
        if (ctx.client().port() == PortKind.SENTINEL) {
            logInAtSentinel(args, command, userName, secret);
            return;
        }
        boolean internal = userName.equals(InternalSecret.USER) && ctx.services().clusterEnabled();
        if (internal && isInternalSecret(secret)) {
            ctx.client().logInInternally();
            audit.loggedIn(ctx.client(), command);
            return;
        }
        User user = internal ? null : users.authenticate(userName, secret);
        if (user == null) {
            note(
                    ctx.client(),
                    new DenialLog.Event(
                            Denial.Reason.AUTH,
                            context(ctx.client()),
                            shown(args, 0),
                            name == 0 ? userName : shown(args, name)));
            auditLogin(command, userName, internal || users.find(userName) != null);
            throw new CommandException(internal ? WRONG_SECRET : RespError.WRONG_PASS);
        }
        User before = userOf(ctx.client());
        if (!before.equals(user)) {
            ctx.client().loginEnds(before);
        }
        ctx.client().logIn(user);
        audit.loggedIn(ctx.client(), command);
    }

    /// The name of a user that does not exist is left out, because it may be a password in the wrong place.
    private void auditLogin(String command, String userName, boolean exists) {
        audit.loginFailed(
                ctx.client(),
                exists ? userName : "",
                command,
                exists ? "password" : "unknown-user");
    }

    private boolean isInternalSecret(String password) {
        ClusterMember member = ctx.services().cluster();
        return member != null
                && member.view().nodes().values().stream()
                        .map(NodeView::internalSecret)
                        .anyMatch(secret -> secret != null && secret.matches(password));
    }

    /// Logs a client in as the first enabled user that its certificate names. If there is none, it remains `default`.
    public void logInCertified(Client client, List<String> names) {
        names.stream()
                .map(name -> users.find(new String(name.getBytes(UTF_8), ISO_8859_1)))
                .filter(user -> user != null && user.rights().isEnabled())
                .findFirst()
                .ifPresentOrElse(
                        user -> {
                            client.logIn(user);
                            audit.loggedIn(client, "");
                        },
                        () ->
                                audit.loginFailed(
                                        client,
                                        new String(names.getFirst().getBytes(UTF_8), ISO_8859_1),
                                        "",
                                        "certificate"));
    }

    /// {@return why the client may not run or queue a command, or null when it may}
    public @Nullable RespError refusal(Client client, Command command, Args args) {
        if (client.isInternal()) {
            if (command.has(Flag.ALLOW_INTERNAL)) {
                return null;
            }
            audit.denied(client, command, args, new Denial(Denial.Reason.COMMAND, 0));
            return ONLY_MIGRATION;
        }
        if (isUnrestricted(client)) {
            return null;
        }
        Transaction transaction = client.transaction();
        Denial denial =
                checkAndNote(client, command, args, transaction.database(client.database()));
        if (denial != null) {
            String text =
                    switch (denial.reason()) {
                        case KEY -> "No permissions to access a key";
                        case CHANNEL -> "No permissions to access a channel";
                        case DATABASE -> "No permissions to access database";
                        case COMMAND, AUTH -> explain(denial, userOf(client), command, args);
                    };
            return RespError.ofBytes(
                    (client.isScript() ? "ERR ACL failure in script: " : "NOPERM ") + text);
        }
        return null;
    }

    /// Notes a SELECT in a transaction, because the commands after it are checked for that database.
    public void queued(Transaction transaction, Command command, Args args) {
        if (command.name().equals("select") && !transaction.isBroken()) {
            transaction.selects(call.databaseAt(args, 1));
        }
    }

    /// {@return why a command that was queued may not run any more, or null when it may}
    public @Nullable RespError refusalInExec(Client client, Command command, Args args) {
        Denial denial =
                isUnrestricted(client)
                        ? null
                        : checkAndNote(client, command, args, client.database());
        if (denial == null) {
            return null;
        }
        return RespError.of(
                "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: no permission"
                        + switch (denial.reason()) {
                            case COMMAND -> " to execute the command or subcommand";
                            case KEY -> " to touch the specified keys";
                            case CHANNEL -> " to access one of the channels used as arguments";
                            case DATABASE, AUTH -> "";
                        });
    }

    /// {@return whether the client could run a command; nothing is logged}
    public boolean allows(Client client, Command command, Args args) {
        return isUnrestricted(client)
                || userOf(client).rights().check(call.of(command, args, client.database())) == null;
    }

    /// {@return why a user could not run a command in the current database, or null; nothing is logged}
    public @Nullable String dryRun(User user, Command command, Args args) {
        Denial denial = user.rights().check(call.of(command, args, ctx.client().database()));
        return denial == null ? null : explain(denial, user, command, args);
    }

    /// {@return whether the running command may read keys that it does not name}
    public boolean readsAllKeys(Args args) {
        Client client = ctx.client();
        if (isUnrestricted(client)) {
            return true;
        }
        Command command = requireNonNull(ctx.services().commands().find(args));
        return userOf(client).rights().readsAllKeys(call.of(command, args, client.database()));
    }

    /// {@return whether the client's current user may read a key}
    public boolean mayRead(Client client, int database, byte[] key) {
        User user = userOf(client);
        return user.isUnrestricted()
                || NativeCopy.with(key, address -> user.mayRead(database, address, key.length));
    }

    private boolean isUnrestricted(Client client) {
        return userOf(client).isUnrestricted() || client.fromPrimary();
    }

    private @Nullable Denial checkAndNote(Client client, Command command, Args args, int database) {
        User user = userOf(client);
        Denial denial = user.rights().check(call.of(command, args, database));
        if (denial != null) {
            // Logging a denial takes longer than most commands.
            ctx.pauseTiming();
            String object =
                    denial.argument() == 0 ? command.name() : shown(args, denial.argument());
            note(
                    client,
                    new DenialLog.Event(denial.reason(), context(client), object, user.name()));
            users.countDenial(user, command.name(), denial.reason(), ctx.steadyMs());
            audit.denied(client, command, args, denial);
        }
        return denial;
    }

    private void note(Client client, DenialLog.Event event) {
        log.add(
                event,
                ClientLine.basic(client.sender(), ctx.steadyMs()),
                ctx.steadyMs(),
                ctx.unixMs(),
                ctx.services().settings().get(AccessDirectives.ACL_LOG_MAX_LEN));
    }

    static String context(Client client) {
        return client.isScript() ? "lua" : client.transaction().isOpen() ? "multi" : "toplevel";
    }

    private static String explain(Denial denial, User user, Command command, Args args) {
        String object = shown(args, denial.argument());
        return "User "
                + user.name()
                + " has no permissions to "
                + switch (denial.reason()) {
                    case KEY -> "access the '" + object + "' key";
                    case CHANNEL -> "access the '" + object + "' channel";
                    case DATABASE -> "access database " + object;
                    case COMMAND, AUTH -> "run the '" + command.name() + "' command";
                };
    }

    private static String shown(Args args, int argument) {
        return args.bytesAsText(argument, DenialLog.NAME_BYTES_MAX);
    }
}
