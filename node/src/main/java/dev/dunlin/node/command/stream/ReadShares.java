// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// Divides MAXCOUNT and MAXSIZE among the streams of a read, in the order in which they are named.
///
/// This comes before any delivery, because a reply begins with its lengths. As in Redis, the reply ends with the entry
/// that reaches MAXSIZE, and a length counts only after what it encloses. So it always has its first entry.
///
/// Thread: the node's loop; one object per command.
final class ReadShares {
    /// In place of the count of a stream that the reply leaves out.
    static final long LEFT_OUT = -1;

    /// The same for a stream after the end of the reply. The command creates no consumer there.
    static final long NOT_REACHED = -2;

    /// The idle time and the number of deliveries that CLAIM adds to an entry, at their shortest and longest.
    private static final long CLAIM_BYTES_MIN = 2 * lineBytes(0);

    private static final long CLAIM_BYTES_MAX = 2 * lineBytes(Long.MIN_VALUE);

    private final CommandContext ctx;
    private final Args args;
    private final StreamRead request;
    private final boolean resp3;
    private long entries;
    private long bytes;

    /// The part of `entries` that is from the current stream.
    private long ofStream;

    ReadShares(CommandContext ctx, Args args, StreamRead request, boolean resp3) {
        this.ctx = ctx;
        this.args = args;
        this.request = request;
        this.resp3 = resp3;
    }

    /// {@return for each stream the number of entries, [#LEFT_OUT] or [#NOT_REACHED]} Only an empty history has 0.
    long[] divide() {
        long[] counts = new long[request.streams()];
        Arrays.fill(counts, NOT_REACHED);
        // Deliveries change what a second mention of their stream finds, so that is left out.
        Set<Long> changed = new HashSet<>();
        var behind = new StreamId();
        for (int i = 0; i < counts.length && hasRoom(); i++) {
            counts[i] = LEFT_OUT;
            StreamValue stream = Streams.read(ctx, args, request.key(i));
            if (stream == null
                    || changed.contains(stream.address())
                    || !StreamReadCommands.isReady(ctx, stream, args, request, i, behind)) {
                continue;
            }
            ofStream = 0;
            bytes += (resp3 ? 0 : lineBytes(2)) + bulkBytes(args.bytes(request.key(i)));
            boolean history = request.ofGroup() && !request.behind(i, new StreamId()).isMax();
            boolean hasEntries = true;
            if (history) {
                hasEntries = takeHistory(stream, behind);
            } else {
                takeNew(stream, behind);
            }
            bytes += lineBytes(ofStream);
            // If the key has reached the limit, Redis lists no entries. That would look like an
            // empty history.
            if (ofStream > 0 || !hasEntries) {
                counts[i] = ofStream;
            }
            if (request.ofGroup() && ofStream > 0 && (!history || request.claims())) {
                changed.add(stream.address());
            }
        }
        return counts;
    }

    /// {@return about how long the reply is} Call [#divide] first.
    long bytes() {
        return bytes + (request.claims() ? entries * (CLAIM_BYTES_MAX - CLAIM_BYTES_MIN) : 0);
    }

    private void takeNew(StreamValue stream, StreamId behind) {
        long extraBytes = request.claims() ? CLAIM_BYTES_MIN : 0;
        if (request.claims() && wantsMore()) {
            StreamReadCommands.idleEntries(ctx, stream, args, request)
                    .visit(entry -> {
                        take(entryBytes(stream, entry) + extraBytes);
                        return wantsMore();
                    });
        }
        StreamCursor cursor = StreamReadCommands.newEntries(stream, behind);
        while (wantsMore() && cursor.next()) {
            take(entryBytes(stream, cursor) + extraBytes);
        }
    }

    /// {@return whether the history has entries, even if none was taken}
    private boolean takeHistory(StreamValue stream, StreamId behind) {
        StreamGroups groups = stream.groups();
        int group = StreamReadCommands.findGroup(stream, args, request);
        int name = request.consumer();
        int consumer = groups.findConsumer(group, args.address(name), args.bytes(name));
        if (consumer == StreamGroups.MISSING) {
            return false;
        }
        behind.increment();
        StreamCursor cursor = stream.cursor().restart();
        long first = groups.seekConsumer(consumer, behind.ms(), behind.seq());
        for (long at = first; at != StreamGroups.NONE && wantsMore(); at = groups.next(at)) {
            long ms = groups.ms(at);
            long seq = groups.seq(at);
            // A deleted entry has nil in place of its fields.
            take(
                    cursor.findNext(stream.address(), ms, seq)
                            ? entryBytes(stream, cursor)
                            : idBytes(stream, ms, seq)
                                    + (resp3 ? "_\r\n".length() : lineBytes(-1)));
        }
        return first != StreamGroups.NONE;
    }

    private boolean wantsMore() {
        return hasRoom() && (request.count() == 0 || ofStream < request.count());
    }

    private boolean hasRoom() {
        return entries == 0 || (entries < request.entriesMax() && bytes < request.replyBytesMax());
    }

    private void take(long entryBytes) {
        bytes += entryBytes;
        entries++;
        ofStream++;
    }

    static long entryBytes(StreamValue stream, StreamCursor entry) {
        long fields = entry.fieldCount();
        long sum = idBytes(stream, entry.ms(), entry.seq()) + lineBytes(2 * fields);
        for (long i = 0; i < fields; i++) {
            entry.nextField();
            sum += bulkBytes(entry.fieldBytes()) + bulkBytes(entry.valueBytes());
        }
        return sum;
    }

    static long idBytes(StreamValue stream, long ms, long seq) {
        return lineBytes(2) + bulkBytes(stream.idText().write(ms, seq).bytes());
    }

    private static long bulkBytes(long textBytes) {
        return lineBytes(textBytes) + textBytes + 2;
    }

    /// {@return the size of a type byte, a number and a line end}
    private static long lineBytes(long number) {
        return Decimal.length(number) + 3L;
    }
}
