// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.acl.Denial;
import dev.dunlin.node.audit.AuditLog;
import dev.dunlin.node.audit.AuditRecord;
import dev.dunlin.node.audit.FailureSource;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.services.CurrentCall;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.observe.Flushes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns logins, denials and administrative commands into records of the audit log (ADR 56). It also notes flushes for INFO.
///
/// Thread: owned by the node's loop.
public final class CommandAudit {
    private static final int NAME_BYTES_MAX = 128;

    /// A record shows no further argument after so many bytes.
    private static final int ARGUMENTS_BYTES_MAX = 512;

    private static final String CUT = "...";
    private static final String HIDDEN = "(redacted)";

    private static final Set<String> PLAIN_DIRECTIVES =
            Directives.all().stream()
                    .filter(setting -> !setting.type().acceptsText())
                    .flatMap(setting ->
                            Stream.of(setting.name(), setting.alias()).filter(Objects::nonNull))
                    .collect(Collectors.toUnmodifiableSet());

    private final CurrentCall ctx;

    public CommandAudit(CurrentCall ctx) {
        this.ctx = ctx;
    }

    /// {@return the user of a client, or of the client whose script it is, with one character for each byte}
    public static String userOf(Client client) {
        return client.sender().isInternal() ? "(internal)" : client.sender().user();
    }

    /// Records a call of an audited command, unless it comes from the primary, a file or a slot migration.
    ///
    /// @param user the client's user before the call
    public void ran(Client client, String user, Command command, Args args, boolean failed) {
        if (client.sender().fromPrimary() || !command.isAudited(args)) {
            return;
        }
        if (failed) {
            addFailure(
                    "command", client, user, command.name(), line -> line.text("result", "failed"));
            return;
        }
        boolean flush = isFlush(command, args);
        if (flush) {
            noteFlush(client, user, command, args);
        }
        if (log().isOn()) {
            // A flush that waits has already deleted the data, and only waits for the save.
            boolean waits = client.blocked() != null && !flush;
            AuditRecord record =
                    record("command", client, user, command.name())
                            .texts("arguments", shownArguments(command, args));
            if (command.name().equals("config|set")) {
                record.texts("values", shownValues(args));
            }
            log().add(record.text("result", waits ? "started" : "ok"));
        }
    }

    private void noteFlush(Client client, String user, Command command, Args args) {
        List<String> words = new ArrayList<>(List.of(command.name().replace('|', ' ')));
        words.addAll(shownArguments(command, args));
        ctx.services()
                .observation()
                .flushes()
                .add(
                        new Flushes.Flush(
                                ctx.unixMs(),
                                shownName(user),
                                client.sender().link().peerAddress(),
                                client.database(),
                                String.join(" ", words).toUpperCase(Locale.ROOT)));
    }

    /// @param user must not be a name that the client has made up, because that may be a password
    void loginFailed(Client client, String user, String command, String reason) {
        addFailure("login-failed", client, user, command, line -> line.text("reason", reason));
    }

    /// @param command empty if the client's certificate has named the user
    void loggedIn(Client client, String command) {
        if (log().recordsLogins()) {
            String user = userOf(client);
            var source = new FailureSource("login", shownName(user), hostOf(client), command);
            if (log().admitLogin(source, ctx.steadyMs())) {
                log().add(record("login", client, user, command));
            }
        }
    }

    /// Records a TLS handshake that has failed, for example because the client's certificate is missing or not trusted.
    public void handshakeFailed(Client client) {
        loginFailed(client, "", "", "tls-handshake");
    }

    /// Records a command of a client that has not logged in. PING is left out, because every replica sends it before its password.
    public void unauthenticated(Client client, Command command) {
        if (!command.name().equals("ping")) {
            addFailure(
                    "denied",
                    client,
                    "",
                    command.name(),
                    line -> line.text("reason", "not-logged-in"));
        }
    }

    void denied(Client client, Command command, Args args, Denial denial) {
        if (log().isOn()) {
            addFailure(
                    "denied",
                    client,
                    userOf(client),
                    command.name(),
                    line ->
                            line.text("reason", denial.reason().name().toLowerCase(Locale.ROOT))
                                    .text(
                                            "object",
                                            denial.argument() == 0
                                                    ? ""
                                                    : shown(args, denial.argument())));
        }
    }

    private void addFailure(
            String event,
            Client client,
            String user,
            String command,
            Consumer<AuditRecord> details) {
        if (!log().isOn()) {
            return;
        }
        if (log().admit(
                        new FailureSource(event, shownName(user), hostOf(client), command),
                        ctx.steadyMs())) {
            AuditRecord record = record(event, client, user, command);
            details.accept(record);
            log().add(record);
        }
    }

    private static String hostOf(Client client) {
        return Hosts.of(client.sender().link().peerAddress());
    }

    private static AuditRecord record(String event, Client client, String user, String command) {
        Client sender = client.sender();
        return new AuditRecord(event)
                .text("user", shownName(user))
                .text("address", sender.link().peerAddress())
                .text("local", sender.link().localAddress())
                .number("db", client.database())
                .text("context", AccessControl.context(client))
                .text("command", command);
    }

    private static List<String> shownArguments(Command command, Args args) {
        List<String> shown = new ArrayList<>();
        int bytes = 0;
        var positions = command.shownArguments(args).iterator();
        while (positions.hasNext() && bytes < ARGUMENTS_BYTES_MAX) {
            String argument = shown(args, positions.nextInt());
            shown.add(mayBePassword(command, argument) ? HIDDEN : argument);
            bytes += shown.getLast().length() + 1;
        }
        if (positions.hasNext()) {
            shown.add(CUT);
        }
        return shown;
    }

    /// {@return `name=value` for the directives of CONFIG SET that accept no text, and so no password} None can be set twice.
    private static List<String> shownValues(Args args) {
        List<String> values = new ArrayList<>();
        for (int name = 2; name + 1 < args.count(); name += 2) {
            String directive = shown(args, name).toLowerCase(Locale.ROOT);
            if (PLAIN_DIRECTIVES.contains(directive)) {
                values.add(directive + "=" + shown(args, name + 1));
            }
        }
        return values;
    }

    /// [Args#text] would throw when the heap is full, although the command has run.
    private static String shown(Args args, int argument) {
        byte[] bytes = new byte[Math.min(args.bytes(argument), NAME_BYTES_MAX + 1)];
        Memory.copyOut(args.address(argument), bytes, 0, bytes.length);
        return shownName(new String(bytes, ISO_8859_1));
    }

    /// @param name has one character for each byte
    private static String shownName(String name) {
        String cut =
                name.length() > NAME_BYTES_MAX ? name.substring(0, NAME_BYTES_MAX) + CUT : name;
        return new String(cut.getBytes(ISO_8859_1), UTF_8);
    }

    private AuditLog log() {
        return ctx.services().auditLog();
    }

    /// `ACL SETUSER >secret` succeeds, and takes the rule for the name of a user.
    private static boolean mayBePassword(Command command, String argument) {
        return command.name().startsWith("acl|") && argument.matches("(?s)[><#!].*");
    }

    private static boolean isFlush(Command command, Args args) {
        return command.has(Flag.FLUSHES)
                || (command.name().equals("function|restore")
                        && args.count() == 4
                        && args.is(3, "flush"));
    }
}
