// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.pubsub.Subscriber;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clients that have sent MONITOR. Each gets every command that runs, except administrative ones; passwords are left out.
///
/// A client that does not read fast enough is disconnected, because the lines that wait for it take memory.
///
/// Thread: owned by the node's loop.
public final class Monitors {
    private static final Logger LOG = LoggerFactory.getLogger(Monitors.class);

    /// How many bytes may wait for one client.
    private static final long PENDING_BYTES_MAX = 32 << 20;

    /// How many bytes of arguments a line shows. Each takes up to four characters.
    private static final long SHOWN_BYTES_MAX = 8 << 20;

    private static final String HIDDEN = " \"" + Secrets.HIDDEN + "\"";

    private final PubSub pubSub;
    private final Set<Client> clients = new LinkedHashSet<>();

    /// @param pubSub holds the lines until the running batch has ended, as it does messages
    public Monitors(PubSub pubSub) {
        this.pubSub = pubSub;
    }

    public boolean isEmpty() {
        return clients.isEmpty();
    }

    public void add(Client client) {
        clients.add(client);
        client.monitors(true);
    }

    public void remove(Client client) {
        clients.remove(client);
        client.monitors(false);
    }

    /// Sends a command that has run to all of them.
    public void show(Client client, Command command, Args args, long unixMs) {
        if (!command.has(Flag.ADMIN) && !command.has(Flag.SKIP_MONITOR)) {
            send(client, command.secrets(args), args, unixMs);
        }
    }

    /// Sends a command that is about to run a script, because the script's commands are to follow it.
    public void showScript(Client client, Args args, long unixMs) {
        if (!isEmpty()) {
            // Only the script knows what its arguments are.
            send(client, new BitSet(), args, unixMs);
        }
    }

    private void send(Client client, BitSet secrets, Args args, long unixMs) {
        List<Subscriber> reading = new ArrayList<>();
        for (Client monitor : List.copyOf(clients)) {
            if (monitor.link().outputBufferBytes() > PENDING_BYTES_MAX) {
                disconnect(monitor);
            } else {
                reading.add(monitor.subscriber());
            }
        }
        ByteBuf line = Unpooled.EMPTY_BUFFER;
        try {
            line = PooledByteBufAllocator.DEFAULT.directBuffer();
            writeLine(line, client, secrets, args, unixMs);
        } catch (OutOfMemoryError noBuffer) {
            // A transaction or script that has written would end the node if it failed here.
            line.release();
            LOG.warn("monitors closed reason=out_of_memory");
            List.copyOf(clients).forEach(this::disconnect);
            return;
        }
        pubSub.send(reading, line);
    }

    private void disconnect(Client monitor) {
        clients.remove(monitor);
        monitor.link().close(CloseReason.OUT_OF_MEMORY);
    }

    private static void writeLine(
            ByteBuf line, Client client, BitSet secrets, Args args, long unixMs) {
        String from = client.isScript() ? "lua" : client.link().peerAddress();
        String micros = Long.toString(1_000_000 + unixMs % 1000 * 1000).substring(1);
        line.writeCharSequence(
                "+" + unixMs / 1000 + "." + micros + " [" + client.database() + " " + from + "]",
                UTF_8);
        for (int i = 0; i < args.count(); i++) {
            if (line.writerIndex() / 4L + args.bytes(i) > SHOWN_BYTES_MAX) {
                line.writeCharSequence(
                        " \"... (" + (args.count() - i) + " more arguments)\"", UTF_8);
                break;
            } else if (secrets.get(i)) {
                line.writeCharSequence(HIDDEN, UTF_8);
            } else {
                quote(line, args.address(i), args.bytes(i));
            }
        }
        line.writeByte('\r').writeByte('\n');
    }

    private static void quote(ByteBuf line, long address, int bytes) {
        line.ensureWritable(bytes + 3).writeByte(' ').writeByte('"');
        for (int i = 0; i < bytes; i++) {
            byte b = Memory.getByte(address + i);
            switch (b) {
                case '\\', '"' -> line.writeByte('\\').writeByte(b);
                case '\n' -> line.writeByte('\\').writeByte('n');
                case '\r' -> line.writeByte('\\').writeByte('r');
                case '\t' -> line.writeByte('\\').writeByte('t');
                case 7 -> line.writeByte('\\').writeByte('a');
                case '\b' -> line.writeByte('\\').writeByte('b');
                default -> {
                    if (b >= ' ' && b < 127) {
                        line.writeByte(b);
                    } else {
                        line.writeByte('\\').writeByte('x');
                        line.writeByte(Character.forDigit((b >> 4) & 15, 16));
                        line.writeByte(Character.forDigit(b & 15, 16));
                    }
                }
            }
        }
        line.writeByte('"');
    }
}
