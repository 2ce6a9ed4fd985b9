// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// LCS: `LCS key1 key2 [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]`, the longest common subsequence of two strings.
///
/// The table of lengths for all pairs of prefixes is kept as one bit for each pair, where Redis needs four bytes: whether the length
/// grows with the last byte of `b`. That way, one addition computes 64 columns of a row (Crochemore, Iliopoulos, Pinzon and Reid, 2001).
final class LcsCommand {
    private record Text(long address, int bytes) {
        byte at(int index) {
            return Memory.getByte(address + index);
        }
    }

    /// A range that both strings share, by its first and last position in each.
    private record Match(int firstA, int lastA, int firstB, int lastB) {
        int length() {
            return lastA - firstA + 1;
        }
    }

    private final Text a;
    private final Text b;

    /// For each pair of prefixes, whether dropping the last byte of `b` leaves a shorter solution.
    private final long[] grows;

    private int length;

    private LcsCommand(Text a, Text b, boolean needsPath) {
        this.a = a;
        this.b = b;
        long cells = needsPath ? (long) a.bytes * b.bytes : 0;
        HeapRoom.require((cells + a.bytes) / Byte.SIZE);
        this.grows = new long[(int) (cells / Long.SIZE) + 2];
    }

    static void lcs(CommandContext ctx, Args args, ReplyWriter reply) {
        @Nullable Text a = text(ctx, args, 1);
        @Nullable Text b = text(ctx, args, 2);
        if (a == null || b == null) {
            throw new CommandException(RespError.LCS_NO_STRINGS);
        }
        boolean onlyLength = false;
        boolean indexes = false;
        boolean withMatchLength = false;
        long matchLengthMin = 0;
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "idx")) {
                indexes = true;
            } else if (args.is(i, "len")) {
                onlyLength = true;
            } else if (args.is(i, "withmatchlen")) {
                withMatchLength = true;
            } else if (args.is(i, "minmatchlen") && i + 1 < args.count()) {
                matchLengthMin = Math.max(0, args.longAt(++i));
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        if (indexes && onlyLength) {
            throw new CommandException(RespError.LCS_LENGTH_AND_INDEXES);
        }
        long cells = (a.bytes + 1L) * (b.bytes + 1L);
        long tableBytesMax =
                Math.min(
                        ctx.services().settings().get(Directives.MAX_BULK_BYTES),
                        Integer.MAX_VALUE * 8L);
        if (cells > tableBytesMax / Integer.BYTES) {
            throw new CommandException(RespError.LCS_TOO_LARGE);
        }
        var lcs = new LcsCommand(a, b, !onlyLength);
        lcs.solve(!onlyLength);
        if (onlyLength) {
            reply.integer(lcs.length);
        } else if (indexes) {
            lcs.replyMatches(matchLengthMin, withMatchLength, reply);
        } else {
            lcs.replyText(reply);
        }
    }

    /// {@return the string; empty if there is no such key, null if the key holds another type}
    private static @Nullable Text text(CommandContext ctx, Args args, int key) {
        int ref = ctx.read(args, key);
        if (ref == CommandContext.MISSING) {
            return new Text(0, 0);
        }
        long entry = ctx.entry(ref);
        return ValueKind.isString(Entry.kind(entry))
                ? new Text(Entry.value(entry), Entry.valueBytes(entry))
                : null;
    }

    /// Goes through the table in strips of 64 columns, so that the positions of each byte in `b` take only a word.
    private void solve(boolean keepsPath) {
        long[] positions = new long[256];
        long[] carries = new long[Math.ceilDiv(a.bytes, Long.SIZE)];
        for (int from = 0, columns; from < b.bytes; from += columns) {
            columns = Math.min(b.bytes - from, Long.SIZE);
            for (int j = 0; j < columns; j++) {
                positions[b.at(from + j) & 0xFF] |= 1L << j;
            }
            // Columns behind the end of `b` match nothing, so they stay flat.
            long flat = -1;
            for (int i = 0; i < a.bytes; i++) {
                long matched = flat & positions[a.at(i) & 0xFF];
                long carryIn = carries[i >>> 6] >>> i & 1;
                long sum = flat + matched + carryIn;
                long carryOut = (matched | (flat & ~sum)) >>> 63;
                carries[i >>> 6] ^= (carryIn ^ carryOut) << i;
                flat = sum | (flat ^ matched);
                if (keepsPath) {
                    long cell = cell(i, from);
                    grows[(int) (cell >>> 6)] |= ~flat << cell;
                    grows[(int) (cell >>> 6) + 1] |= ~flat >>> 1 >>> ~cell;
                }
            }
            length += Long.bitCount(~flat);
            for (int j = 0; j < columns; j++) {
                positions[b.at(from + j) & 0xFF] = 0;
            }
        }
    }

    /// {@return the bit for the prefixes that end with these positions}
    private long cell(int i, int j) {
        return (long) i * b.bytes + j;
    }

    /// {@return the matching ranges of the solution, the last one first, split as in Redis}
    private List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        Match open = null;
        int i = a.bytes;
        int j = b.bytes;
        while (i > 0 && j > 0) {
            boolean ends;
            if (a.at(i - 1) == b.at(j - 1)) {
                i--;
                j--;
                open =
                        open == null
                                ? new Match(i, i, j, j)
                                : new Match(i, open.lastA, j, open.lastB);
                ends = i == 0 || j == 0;
            } else {
                long cell = cell(i - 1, j - 1);
                if ((grows[(int) (cell >>> 6)] & 1L << cell) != 0) {
                    i--;
                } else {
                    j--;
                }
                ends = open != null;
            }
            if (ends && open != null) {
                matches.add(open);
                open = null;
            }
        }
        return matches;
    }

    private void replyMatches(long lengthMin, boolean withLength, ReplyWriter reply) {
        List<Match> matches = matches();
        matches.removeIf(match -> lengthMin != 0 && match.length() < lengthMin);
        reply.map(2);
        reply.bulk("matches");
        reply.array(matches.size());
        for (Match match : matches) {
            reply.array(withLength ? 3 : 2);
            reply.array(2);
            reply.integer(match.firstA);
            reply.integer(match.lastA);
            reply.array(2);
            reply.integer(match.firstB);
            reply.integer(match.lastB);
            if (withLength) {
                reply.integer(match.length());
            }
        }
        reply.bulk("len");
        reply.integer(length);
    }

    private void replyText(ReplyWriter reply) {
        byte[] text = new byte[length];
        List<Match> matches = matches();
        Collections.reverse(matches);
        int at = 0;
        for (Match match : matches) {
            Memory.copyOut(a.address + match.firstA, text, at, match.length());
            at += match.length();
        }
        reply.bulk(text);
    }
}
