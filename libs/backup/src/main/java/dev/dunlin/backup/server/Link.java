// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import dev.dunlin.formats.resp.MalformedReplyException;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection to one server, in RESP2 unless it is switched. No client library can turn its connection into that of a
/// replica.
///
/// When the passwords change, it sends AUTH between the caller's commands, and hides the reply.
///
/// A reply is a [String] of one char per byte, a [List] of replies, or a [Refusal]. Nil is empty.
///
/// Thread: one reader and one writer.
public final class Link implements Closeable {
    /// An error reply.
    public record Refusal(String text) {}

    /// The next step after an OOM error.
    public static final String MORE_MEMORY = "raise maxmemory, or add shards";

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    private final HostPort address;
    private final Wire wire;
    private final RespClient client;

    /// The numbers of the replies to the AUTHs that the caller has not sent.
    private final Queue<Long> hiddenReplies = new ConcurrentLinkedQueue<>();

    // Of the writer.
    private Login login = Login.NONE;
    private final LoginRules rules = new LoginRules();
    private boolean passwordsChecked;

    // Of the reader.
    private long replies;

    /// @param name one that the server's certificate must have; empty for any
    Link(HostPort address, @Nullable SSLContext tls, String name, Duration silenceMax)
            throws IOException {
        this.address = address;
        this.wire = new Wire(address, tls, name, silenceMax);
        this.client =
                new RespClient(
                        wire.input(), wire.output(), wire, RdbLimits.DEFAULT.stringBytesMax());
    }

    public HostPort address() {
        return address;
    }

    Wire wire() {
        return wire;
    }

    /// Tries the passwords in their order.
    void logIn(Login as) throws IOException {
        Object reply = "";
        for (String password : rules.takeNew(as.passwords().get())) {
            write(as.command(password));
            flush();
            reply = reply();
            if (!(reply instanceof Refusal)) {
                break;
            }
        }
        // Any other error may mean that the server needs no password. The next command shows that.
        if (reply instanceof Refusal refusal && refusal.text().startsWith("WRONGPASS")) {
            // A Sentinel port does not know the nodes' users, and usually needs no login.
            if (attempt("INFO", "server") instanceof String info
                    && PortRules.isSentinelPort(Info.parse(info))) {
                return;
            }
            throw error("the password", refusal);
        }
        login = as;
    }

    /// {@return whether the server has switched to RESP3} A push is then read like an array.
    boolean switchToResp3() throws IOException {
        client.acceptResp3();
        if (attempt("HELLO", 3) instanceof Refusal) {
            return false;
        }
        rules.onResp3();
        return true;
    }

    /// Adds a command to those that the next [#flush] sends at the latest.
    public void send(List<byte[]> command) throws IOException {
        // Once for each flush, because all connections share the lock of the passwords.
        if (!passwordsChecked && rules.mayLogIn()) {
            passwordsChecked = true;
            for (String password : rules.takeNew(login.passwords().get())) {
                hiddenReplies.add(rules.lastReply() + 1);
                write(login.command(password));
            }
        }
        write(command);
    }

    private void write(List<byte[]> command) throws IOException {
        rules.onCommand(new String(command.getFirst(), ISO_8859_1).toUpperCase(Locale.ROOT));
        client.send(command);
    }

    public void flush() throws IOException {
        passwordsChecked = false;
        client.flush();
    }

    /// {@return the reply to a command, which may be a refusal}
    public Object attempt(Object... words) throws IOException {
        send(ValueCommands.words(words));
        flush();
        return reply();
    }

    /// {@return the reply to a command} A refusal is thrown.
    public Object call(Object... words) throws IOException {
        Object reply = attempt(words);
        if (reply instanceof Refusal refusal) {
            throw error(words[0].toString(), refusal);
        }
        return reply;
    }

    /// {@return whether the server still answers} If not, as after its `timeout` for idle clients,
    /// the connection is closed.
    public boolean isAlive() {
        try {
            attempt("PING");
            return true;
        } catch (IOException _) {
            close();
            return false;
        }
    }

    public ServerInfo info() throws IOException {
        return ServerInfo.parse(call("INFO").toString());
    }

    public ServerInfo info(String section) throws IOException {
        return ServerInfo.parse(call("INFO", section).toString());
    }

    /// {@return how many keys the selected database of a cluster's node has in these slots}
    public long countKeys(SlotSet slots) throws IOException {
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            send(ValueCommands.words("CLUSTER", "COUNTKEYSINSLOT", slot));
        }
        flush();
        long keys = 0;
        for (int i = 0; i < slots.count(); i++) {
            Object count = reply();
            if (count instanceof Refusal refusal) {
                throw error("CLUSTER COUNTKEYSINSLOT", refusal);
            }
            keys += Long.parseLong(count.toString());
        }
        return keys;
    }

    /// {@return the error for the user when the server has refused `what`}
    public BackupException error(String what, Refusal refusal) {
        String text = address + " refuses " + what + ": " + refusal.text();
        return switch (refusal.text().split(" ", 2)[0]) {
            case "NOAUTH", "WRONGPASS" ->
                    new BackupException(
                            BackupException.Kind.DENIED,
                            text,
                            "check --password-file and --user; for the server of --from, --from-password-file and --from-user");
            case "NOPERM" ->
                    new BackupException(
                            BackupException.Kind.DENIED,
                            text,
                            "give the user the rights that docs/reference/clusterctl.md lists for this command");
            case "LOADING",
                    "CLUSTERDOWN",
                    "MOVED",
                    "ASK",
                    "TRYAGAIN",
                    "NOMASTERLINK",
                    "NOREPLICAS",
                    "BUSY" ->
                    new BackupException(
                            BackupException.Kind.UNSETTLED,
                            text,
                            Advice.of(
                                    "try again when ",
                                    clusterctl("check"),
                                    " finds nothing and no slot migration is running"));
            case "CONFLICT" ->
                    new BackupException(
                            BackupException.Kind.UNSETTLED, text, clusterctl("standby status"));
            case "OOM" -> new BackupException(BackupException.Kind.FAILED, text, MORE_MEMORY);
            case "READONLY" ->
                    new BackupException(
                            BackupException.Kind.PRECONDITION,
                            Advice.of(
                                    address + " refuses " + what + ": ",
                                    Advice.relayed(refusal.text())),
                            Phrase.NO_ROLE.isIn(refusal.text())
                                    ? Advice.of(
                                            clusterctl("standby activate"),
                                            ", unless the other cluster has the data")
                                    : Phrase.STANDBY.isIn(refusal.text())
                                            ? Advice.of(
                                                    "name the active cluster, whose writes reach the standby; or make this one active first, with ",
                                                    clusterctl("standby promote"))
                                            : Advice.of("name its primary"));
            default ->
                    new BackupException(
                            BackupException.Kind.FAILED,
                            text,
                            text.toUpperCase(Locale.ROOT).contains(" JSON.")
                                    ? "if this write comes from a log of Redis, import a snapshot instead; see \"Logs of Redis\" in docs/applications/json.md"
                                    : "see that server's version, settings and log");
        };
    }

    /// {@return the next reply or push}
    public Object reply() throws IOException {
        while (true) {
            boolean push = nextType() == '>';
            Object reply = read();
            if (push || !Long.valueOf(++replies).equals(hiddenReplies.peek())) {
                return reply;
            }
            hiddenReplies.remove();
            if (reply instanceof Refusal refusal && !NodeLogin.isNotNeeded(refusal.text())) {
                LOG.warn(
                        "new password refused, the connection keeps its login server={} reason=\"{}\"",
                        address,
                        refusal.text());
            }
        }
    }

    private Object read() throws IOException {
        try {
            return plain(client.read());
        } catch (MalformedReplyException _) {
            throw notRedis();
        }
    }

    /// {@return the first byte of the next reply} A primary sends empty lines to show that it is alive while it prepares a snapshot.
    private byte nextType() throws IOException {
        while (true) {
            ByteBuffer received = wire.received();
            byte next = received.get(received.position());
            if (next != '\r' && next != '\n') {
                return next;
            }
            received.get();
        }
    }

    private static Object plain(Reply reply) {
        return switch (reply) {
            case Reply.Status status -> status.text();
            case Reply.Failure failure -> new Refusal(failure.text());
            case Reply.Int number -> Long.toString(number.value());
            case Reply.Bulk bulk -> bulk.text(ISO_8859_1);
            case Reply.Array array -> array.items().stream().map(Link::plain).toList();
            case Reply.NilBulk _ -> "";
            case Reply.NilArray _ -> List.of();
        };
    }

    public BackupException notRedis() {
        return new BackupException(
                BackupException.Kind.FAILED,
                address + " does not answer as Redis does",
                "name the port that clients use");
    }

    @Override
    public void close() {
        wire.close();
    }

    /// Asks the server for its largest request.
    ///
    /// @param key see [RequestLimit#probe]
    public RequestLimit requestLimit(byte[] key) throws IOException {
        return attempt(RequestLimit.probe("RESTORE".getBytes(ISO_8859_1), key))
                                instanceof String number
                        && number.matches("\\d{1,18}")
                ? new RequestLimit(Long.parseLong(number))
                : RequestLimit.UNKNOWN;
    }
}
