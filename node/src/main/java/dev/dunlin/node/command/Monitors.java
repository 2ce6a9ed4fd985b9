// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The clients that have sent MONITOR. Each gets every command that runs, except administrative ones; passwords are left out.
///
/// A client that does not read fast enough is disconnected, because the lines that wait for it take memory.
///
/// Thread: owned by the node's loop.
public final class Monitors {
    /// How many bytes may wait for one client.
    private static final long PENDING_BYTES_MAX = 32 << 20;

    /// A line is made in the Java heap, with up to four characters for a byte.
    private static final long SHOWN_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

    private static final String HIDDEN = "\"" + Secrets.HIDDEN + "\"";

    private final Set<Client> clients = new LinkedHashSet<>();

    boolean isEmpty() {
        return clients.isEmpty();
    }

    public boolean has(Client client) {
        return clients.contains(client);
    }

    public void add(Client client) {
        clients.add(client);
    }

    void remove(Client client) {
        clients.remove(client);
    }

    /// Sends a command that has run to all of them.
    void show(Client client, Command command, Args args, long nowMs) {
        if (!command.has(Flag.ADMIN) && !command.has(Flag.SKIP_MONITOR)) {
            send(client, command.secrets(args), args, nowMs);
        }
    }

    /// Sends a command that is about to run a script, because the script's commands are to follow it.
    public void showScript(Client client, Args args, long nowMs) {
        if (!isEmpty()) {
            // Only the script knows what its arguments are.
            send(client, new BitSet(), args, nowMs);
        }
    }

    private void send(Client client, BitSet secrets, Args args, long nowMs) {
        byte[] line = line(client, secrets, args, nowMs);
        List<Client> slow = new ArrayList<>();
        for (Client monitor : clients) {
            if (monitor.link().outputBufferBytes() > PENDING_BYTES_MAX) {
                slow.add(monitor);
            } else {
                monitor.link().send(reply -> reply.raw(line));
            }
        }
        slow.forEach(monitor -> {
            clients.remove(monitor);
            monitor.link().close();
        });
    }

    private static byte[] line(Client client, BitSet secrets, Args args, long nowMs) {
        var text = new StringBuilder();
        text.append('+').append(nowMs / 1000).append('.');
        text.append("%06d".formatted(nowMs % 1000 * 1000));
        text.append(" [").append(client.database()).append(' ');
        text.append(client.isScript() ? "lua" : client.link().peerAddress()).append(']');
        for (int i = 0; i < args.count(); i++) {
            text.append(' ');
            if (text.length() / 4L + args.bytes(i) > SHOWN_BYTES_MAX) {
                text.append("\"... (").append(args.count() - i).append(" more arguments)\"");
                break;
            } else if (secrets.get(i)) {
                text.append(HIDDEN);
            } else {
                quote(text, args.copy(i));
            }
        }
        return text.append("\r\n").toString().getBytes(UTF_8);
    }

    private static void quote(StringBuilder text, byte[] bytes) {
        text.append('"');
        for (byte b : bytes) {
            switch (b) {
                case '\\', '"' -> text.append('\\').append((char) b);
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                case 7 -> text.append("\\a");
                case '\b' -> text.append("\\b");
                default -> {
                    if (b >= ' ' && b < 127) {
                        text.append((char) b);
                    } else {
                        text.append("\\x%02x".formatted(b & 0xFF));
                    }
                }
            }
        }
        text.append('"');
    }
}
