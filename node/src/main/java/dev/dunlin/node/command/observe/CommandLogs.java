// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.CommandLog;
import dev.dunlin.node.observe.CommandLog.Kind;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.Stalls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Decides which commands SLOWLOG and COMMANDLOG remember: those that took long, and those with a large request or reply.
/// It also reports the commands that may be [Stalls].
///
/// Thread: owned by the node's loop.
final class CommandLogs {
    /// At most this many bytes come before each argument of a request and before all of them: a letter, a number, line ends.
    private static final int FRAME_BYTES_MAX = 16;

    /// The arguments of a request that is shorter than this may lie apart from each other, because it may be an inline one.
    private static final int SCATTERED_BYTES_MAX = 64 * 1024;

    private final Settings settings;
    private final Observation observation;

    // From which value on a command is noted.
    private long slowNs = Long.MAX_VALUE;
    private long requestBytesMin = Long.MAX_VALUE;
    private long replyBytesMin = Long.MAX_VALUE;

    /// A faster command is neither slow nor a stall, so it pays for one comparison.
    private long notableNs = Stalls.STALL_NS;

    /// A command that has moved fewer bytes has neither a large request nor a large reply.
    private long movedBytesMin = Long.MAX_VALUE;

    CommandLogs(Settings settings, Observation observation) {
        this.settings = settings;
        this.observation = observation;
    }

    /// Called after a change of any setting.
    void readSettings() {
        long slowUs = limit(Kind.SLOW, Directives.SLOWLOG_SLOWER_THAN, Directives.SLOWLOG_MAX_LEN);
        slowNs = TimeUnit.MICROSECONDS.toNanos(slowUs);
        notableNs = Math.min(slowNs, Stalls.STALL_NS);
        requestBytesMin =
                limit(
                        Kind.LARGE_REQUEST,
                        Directives.LARGE_REQUEST_BYTES,
                        Directives.LARGE_REQUEST_MAX_LEN);
        replyBytesMin =
                limit(
                        Kind.LARGE_REPLY,
                        Directives.LARGE_REPLY_BYTES,
                        Directives.LARGE_REPLY_MAX_LEN);
        long bytes = Math.min(requestBytesMin, replyBytesMin);
        movedBytesMin = bytes < SCATTERED_BYTES_MAX ? 0 : bytes;
    }

    /// {@return from which value on commands are noted; more than any value when they are not}
    private long limit(Kind kind, Setting<Long> threshold, Setting<Long> maxLen) {
        long max = settings.get(maxLen);
        observation.log(kind).limit(max);
        long from = settings.get(threshold);
        return from < 0 || max == 0 ? Long.MAX_VALUE : from;
    }

    /// {@return whether a command may have had a large request or reply} This is all that other commands pay.
    ///
    /// @param movedBytes at least the bytes of its reply, and of its arguments if they follow each other in memory
    boolean mayBeLarge(long movedBytes, int arguments) {
        return movedBytes + (long) FRAME_BYTES_MAX * (arguments + 1) >= movedBytesMin;
    }

    void addSlow(Client client, Command command, Args args, long spentNs, long unixMs) {
        if (spentNs >= notableNs) {
            addNotable(client, command, args, spentNs, unixMs);
        }
    }

    private void addNotable(Client client, Command command, Args args, long spentNs, long unixMs) {
        // A script answers for the commands that it calls.
        if (spentNs >= Stalls.STALL_NS && !client.isScript()) {
            observation.stalls().commandRan(command.name(), client.user(), spentNs);
        }
        if (spentNs >= slowNs) {
            add(Kind.SLOW, client, command, args, TimeUnit.NANOSECONDS.toMicros(spentNs), unixMs);
        }
    }

    /// Notes the command if its request or its reply is large indeed.
    void addLarge(Client client, Command command, Args args, long replyBytes, long unixMs) {
        // What a script asks for does not come over the network.
        long requestBytes = client.isScript() ? 0 : requestBytes(args);
        if (requestBytes >= requestBytesMin) {
            add(Kind.LARGE_REQUEST, client, command, args, requestBytes, unixMs);
        }
        long sentBytes = client.wantsNoReply() ? 0 : replyBytes;
        if (sentBytes >= replyBytesMin) {
            add(Kind.LARGE_REPLY, client, command, args, sentBytes, unixMs);
        }
    }

    /// {@return the size of the request if it came as an array, as those of all client libraries do}
    static long requestBytes(Args args) {
        long bytes = 3L + Decimal.length(args.count());
        for (int i = 0; i < args.count(); i++) {
            bytes += 5L + Decimal.length(args.bytes(i)) + args.bytes(i);
        }
        return bytes;
    }

    private void add(
            Kind kind, Client client, Command command, Args args, long value, long unixMs) {
        ClientWait wait = client.blocked();
        boolean runsAgain = wait != null && wait.runsAgain();
        if (command.has(Flag.SKIP_SLOWLOG) || runsAgain) {
            return;
        }
        Client sender = client.sender();
        observation
                .log(kind)
                .add(
                        unixMs / 1000,
                        value,
                        cut(command, args),
                        sender.link().peerAddress(),
                        sender.name(),
                        sender.user());
    }

    private static List<byte[]> cut(Command command, Args args) {
        int count = Math.min(args.count(), CommandLog.ARGUMENTS_MAX);
        BitSet secrets = command.secrets(args);
        List<byte[]> copies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (i == count - 1 && args.count() > count) {
                copies.add(text("... (" + (args.count() - count + 1) + " more arguments)"));
            } else if (secrets.get(i)) {
                copies.add(text(Secrets.HIDDEN));
            } else {
                copies.add(cut(args, i));
            }
        }
        return copies;
    }

    private static byte[] cut(Args args, int argument) {
        int bytes = args.bytes(argument);
        if (bytes <= CommandLog.ARGUMENT_BYTES_MAX) {
            return args.copy(argument);
        }
        byte[] head = HeapRoom.copy(args.address(argument), CommandLog.ARGUMENT_BYTES_MAX);
        byte[] rest = text("... (" + (bytes - head.length) + " more bytes)");
        byte[] both = Arrays.copyOf(head, head.length + rest.length);
        System.arraycopy(rest, 0, both, head.length, rest.length);
        return both;
    }

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }
}
