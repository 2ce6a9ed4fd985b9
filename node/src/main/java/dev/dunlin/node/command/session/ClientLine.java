// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.Delay;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.tracking.Tracker;
import java.util.Locale;

/// The line that describes a client. It has one character for each byte, like the name of a user.
public final class ClientLine {
    private ClientLine() {}

    /// {@return the line of CLIENT INFO and ACL LOG} Client libraries parse these, and go-redis before 9.19 fails at a field that it does
    /// not know. So it has only the fields of the Redis version that a node reports, unless the client has used Valkey's CLIENT CAPA.
    public static String basic(Client client, long steadyMs) {
        return fields(client, steadyMs, client.followsRedirects()).toString();
    }

    /// {@return the line of CLIENT LIST}
    public static String full(Client client, long steadyMs) {
        StringBuilder text = fields(client, steadyMs, true);
        ClientLink link = client.link();
        field(text, "tot-net-in", link.receivedBytes());
        field(text, "tot-net-out", link.sentBytes());
        field(text, "tot-cmds", client.commandCount());
        Delay delay = link.delay();
        field(text, "wait", delay == null ? "" : delay.cause().name().toLowerCase(Locale.ROOT));
        field(text, "wait-ms", delay == null ? 0 : Math.max(0, steadyMs - delay.sinceMs()));
        return text.toString();
    }

    private static StringBuilder fields(Client client, long steadyMs, boolean withCapabilities) {
        var text = new StringBuilder();
        ClientLink link = client.link();
        Transaction transaction = client.transaction();
        Command command = client.lastCommand();
        long queryBytes = link.queryBufferBytes();
        long outputBytes = link.outputBufferBytes();
        text.append("id=").append(client.id());
        field(text, "addr", bytes(link.peerAddress()));
        field(text, "laddr", bytes(link.localAddress()));
        field(text, "fd", link.descriptor());
        field(text, "name", client.name());
        field(text, "age", seconds(steadyMs - client.createdAtMs()));
        field(text, "idle", seconds(steadyMs - client.lastCommandAtMs()));
        field(text, "flags", flags(client));
        if (withCapabilities) {
            field(text, "capa", client.followsRedirects() ? "r" : "");
        }
        field(text, "db", client.database());
        field(text, "sub", subscriptions(client, Kind.CHANNEL));
        field(text, "psub", subscriptions(client, Kind.PATTERN));
        field(text, "ssub", subscriptions(client, Kind.SHARD_CHANNEL));
        field(text, "multi", transaction.isOpen() ? transaction.size() : -1);
        field(text, "qbuf", queryBytes);
        field(text, "qbuf-free", link.queryBufferFreeBytes());
        field(text, "argv-mem", 0);
        field(text, "multi-mem", transaction.queuedBytes());
        // Replies are written into the node's buffers and wait
        // there: a client has no reply buffer of its own.
        field(text, "rbs", 0);
        field(text, "rbp", 0);
        field(text, "obl", 0);
        field(text, "oll", 0);
        field(text, "omem", outputBytes);
        field(text, "tot-mem", client.memoryBytes());
        field(text, "events", outputBytes > 0 ? "rw" : "r");
        field(text, "cmd", command == null ? "NULL" : command.name());
        field(text, "user", client.user());
        field(text, "redir", client.redirect());
        field(text, "resp", client.resp3() ? 3 : 2);
        field(text, "lib-name", client.libraryName());
        field(text, "lib-ver", client.libraryVersion());
        return text;
    }

    /// The path of a Unix socket need not be ASCII.
    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static int subscriptions(Client client, Kind kind) {
        return client.isSubscribed() ? client.subscriber().names(kind).size() : 0;
    }

    private static void field(StringBuilder text, String name, String value) {
        text.append(' ').append(name).append('=').append(value);
    }

    private static void field(StringBuilder text, String name, long value) {
        text.append(' ').append(name).append('=').append(value);
    }

    private static long seconds(long ms) {
        return Math.max(0, ms) / 1000;
    }

    /// {@return a letter for each state, in Redis's order; `N` for none}
    public static String flags(Client client) {
        var letters = new StringBuilder();
        flag(letters, client.monitors(), 'O');
        flag(letters, client.replica(), 'S');
        flag(letters, client.fromPrimary(), 'M');
        flag(letters, client.isSubscribed(), 'P');
        flag(letters, client.transaction().isOpen(), 'x');
        flag(letters, client.blocked() != null, 'b');
        Tracker tracker = client.tracker();
        if (tracker != null) {
            letters.append('t');
            flag(letters, tracker.redirectIsGone(), 'R');
            flag(letters, tracker.options().broadcast(), 'B');
        }
        flag(letters, client.transaction().watchedKeyChanged(), 'd');
        flag(letters, client.closeAfterReply(), 'c');
        flag(letters, client.link().usesUnixSocket(), 'U');
        flag(letters, client.readOnly(), 'r');
        flag(letters, client.noEvict(), 'e');
        flag(letters, client.noTouch(), 'T');
        flag(letters, client.importSource(), 'I');
        return letters.isEmpty() ? "N" : letters.toString();
    }

    private static void flag(StringBuilder letters, boolean set, char letter) {
        if (set) {
            letters.append(letter);
        }
    }
}
