// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import org.jspecify.annotations.Nullable;

/// Finds requests in received bytes, in place: RESP arrays of bulk strings, and inline commands.
///
/// ```
/// *2\r\n$3\r\nGET\r\n$5\r\nhello\r\n        ->  arguments (address, length): "GET", "hello"
/// get hello\r\n                             ->  the same
/// ```
///
/// Each connection has its own parser, because a request may arrive in pieces. Between calls the parser remembers how far it has
/// checked an incomplete request, so that a request of a million arguments is parsed twice and not at each read. That takes no memory.
///
/// Limits and error texts are Redis's ([RESP protocol spec](https://redis.io/docs/latest/develop/reference/protocol-spec/)).
///
/// Thread: owned by the node's loop.
public final class RequestParser {
    /// How many bytes an inline command, or the header line of an array or a bulk string, may have.
    static final int INLINE_BYTES_MAX = 64 * 1024;

    private static final int ARGUMENTS_MAX = Integer.MAX_VALUE;
    private static final int UNAUTHENTICATED_ARGUMENTS_MAX = 10;
    private static final int UNAUTHENTICATED_BULK_BYTES_MAX = 16384;

    /// Below this many arguments it is cheaper to parse an incomplete request again than to remember it.
    private static final int REMEMBERED_ARGUMENTS_MIN = 64;

    /// With more arguments than this, a request is first checked to its end, and then asks for the memory to list them.
    private static final int LISTED_AT_ONCE_MAX = 4096;

    private static final String RESTORE_ASKING = "restore-asking";
    private static final int PAYLOAD_POSITION = 3;
    private static final int PAYLOAD_BYTES_MAX = Integer.MAX_VALUE - (1 << 20);

    private static final int NOT_FOUND = -1;

    private @Nullable String error;

    private int unauthenticatedArgumentsMax = UNAUTHENTICATED_ARGUMENTS_MAX;

    /// How many unconsumed bytes must have arrived before it makes sense to parse them again.
    private long bytesNeeded;

    // An incomplete request. Positions are offsets from its first byte.
    private int rememberedTotal;
    private int rememberedArguments;
    private int rememberedEnd;

    // Results of a header line.
    private long lineValue;
    private long lineEnd;

    /// Allows an unauthenticated client more arguments than a login needs.
    public void unauthenticatedArgumentsMax(int count) {
        unauthenticatedArgumentsMax = count;
    }

    /// Parses as many requests as fit into a batch.
    ///
    /// @param from address of the first byte after the last complete request
    /// @param to address after the last byte received
    /// @param bulkBytesMax longest bulk string that is accepted
    /// @param authenticated whether the client may send long requests
    /// @return the address after the last complete request
    public long parse(
            Requests requests, long from, long to, long bulkBytesMax, boolean authenticated) {
        long at = from;
        bytesNeeded = 0;
        // What was too long in the last call may be allowed
        // by now, if the client has authenticated.
        error = null;
        while (at < to && !requests.isFull()) {
            long end =
                    Memory.getByte(at) == '*'
                            ? array(requests, at, to, bulkBytesMax, authenticated)
                            : inline(requests, at, to);
            if (end == NOT_FOUND) {
                break;
            }
            at = end;
        }
        return at;
    }

    /// {@return what is wrong with the bytes after the last complete request, or null. After an error the connection must be
    /// closed}
    public @Nullable String error() {
        return error;
    }

    /// {@return how many unconsumed bytes must be there before it makes sense to parse again; 0 when each further byte may
    /// complete a request}
    public long bytesNeeded() {
        return bytesNeeded;
    }

    private long array(
            Requests requests, long start, long to, long bulkBytesMax, boolean authenticated) {
        long at;
        int total;
        int done;
        if (rememberedArguments > 0) {
            total = rememberedTotal;
            done = rememberedArguments;
            at = start + rememberedEnd;
        } else {
            if (!line(start + 1, to, "too big mbulk count string", "invalid multibulk length")) {
                return NOT_FOUND;
            }
            if (lineValue > ARGUMENTS_MAX) {
                return fail("invalid multibulk length");
            }
            if (lineValue > unauthenticatedArgumentsMax && !authenticated) {
                return fail("unauthenticated multibulk length");
            }
            at = lineEnd;
            total = (int) lineValue;
            done = 0;
            if (lineValue <= 0) {
                // An empty array is not a request: skip it.
                return at;
            }
        }
        boolean lists = done == 0 && total <= LISTED_AT_ONCE_MAX;
        while (done < total) {
            if (at >= to) {
                return incomplete(requests, start, at, total, done);
            }
            if (Memory.getByte(at) != '$') {
                requests.rewind();
                return fail("expected '$', got '" + printable(Memory.getByte(at)) + "'");
            }
            if (!line(at + 1, to, "too big bulk count string", "invalid bulk length")) {
                return error != null
                        ? rewind(requests)
                        : incomplete(requests, start, at, total, done);
            }
            if (lineValue < 0
                    || (lineValue > bulkBytesMax && !(lists && isPayload(requests, done)))) {
                requests.rewind();
                return fail("invalid bulk length");
            }
            if (lineValue > UNAUTHENTICATED_BULK_BYTES_MAX && !authenticated) {
                requests.rewind();
                return fail("unauthenticated bulk length");
            }
            long data = lineEnd;
            long end = data + lineValue + 2;
            if (end > to) {
                bytesNeeded = end - start;
                return incomplete(requests, start, at, total, done);
            }
            if (lists) {
                requests.addArgument(data, (int) lineValue);
            }
            at = end;
            done++;
        }
        if (!lists) {
            rememberedArguments = 0;
            if (!requests.reserve(total)) {
                return fail(
                        "too many arguments for the Java heap; send fewer, or raise DUNLIN_HEAP");
            }
            list(requests, start, at);
        }
        requests.complete(at);
        return at;
    }

    /// {@return whether the next argument is the payload of a RESTORE} It holds a whole value,
    /// which many commands may have built. So only the limit of a request applies to it, or such a
    /// key could not be migrated to another node. The arguments before it must have been added.
    private boolean isPayload(Requests requests, int position) {
        if (position != PAYLOAD_POSITION || lineValue > PAYLOAD_BYTES_MAX) {
            return false;
        }
        int name = requests.firstArgument(requests.count());
        byte[] text = new byte[Math.min(requests.bytes(name), RESTORE_ASKING.length() + 1)];
        Memory.copyOut(requests.address(name), text, 0, text.length);
        String command = new String(text, ISO_8859_1);
        return command.equalsIgnoreCase("restore") || command.equalsIgnoreCase(RESTORE_ASKING);
    }

    private long incomplete(Requests requests, long start, long at, int total, int done) {
        if (done >= REMEMBERED_ARGUMENTS_MIN && at - start <= Integer.MAX_VALUE) {
            rememberedTotal = total;
            rememberedArguments = done;
            rememberedEnd = (int) (at - start);
        }
        return rewind(requests);
    }

    /// Adds the arguments of a complete request, whose header lines have all been checked.
    private void list(Requests requests, long start, long end) {
        boolean _ = line(start + 1, end, "", "");
        long at = lineEnd;
        while (at < end && line(at + 1, end, "", "")) {
            requests.addArgument(lineEnd, (int) lineValue);
            at = lineEnd + lineValue + 2;
        }
    }

    /// Makes the next call begin with the first byte of the incomplete request.
    public void forget() {
        bytesNeeded = 0;
        rememberedArguments = 0;
    }

    private static long rewind(Requests requests) {
        requests.rewind();
        return NOT_FOUND;
    }

    /// Reads the number in a header line into `lineValue`, and the address of the next line into `lineEnd`.
    ///
    /// @return false when the line is incomplete or wrong; when it is wrong, `error` is set
    private boolean line(long from, long to, String tooLong, String notANumber) {
        // Nearly all numbers have one or two digits.
        if (to - from >= Integer.BYTES) {
            int word = Memory.getInt(from);
            int first = (word & 0xFF) - '0';
            int second = ((word >>> 8) & 0xFF) - '0';
            if (first > 0 && first <= 9) {
                if (second == '\r' - '0') {
                    lineValue = first;
                    lineEnd = from + 3;
                    return true;
                }
                if (second >= 0 && second <= 9 && ((word >>> 16) & 0xFF) == '\r') {
                    lineValue = first * 10L + second;
                    lineEnd = from + 4;
                    return true;
                }
            }
        }
        return anyLine(from, to, tooLong, notANumber);
    }

    private boolean anyLine(long from, long to, String tooLong, String notANumber) {
        long at = from;
        long value = 0;
        boolean negative = false;
        int digits = 0;
        if (at < to && Memory.getByte(at) == '-') {
            negative = true;
            at++;
        }
        int firstDigit = at < to ? Memory.getByte(at) : 0;
        while (at < to) {
            int c = Memory.getByte(at);
            if (c >= '0' && c <= '9') {
                value = value * 10 + (c - '0');
                if (++digits > 18) {
                    return noNumber(from, to, tooLong, notANumber);
                }
                at++;
                continue;
            }
            if (at + 1 >= to && c == '\r') {
                return false;
            }
            boolean canonical = digits == 1 ? value != 0 || !negative : firstDigit != '0';
            if (c != '\r' || digits == 0 || !canonical) {
                return noNumber(from, to, tooLong, notANumber);
            }
            lineValue = negative ? -value : value;
            lineEnd = at + 2;
            return true;
        }
        return noNumber(from, to, tooLong, notANumber);
    }

    /// Handles a line that has no valid number so far. Redis checks a header line only when its end has arrived, and gives up
    /// when the line gets too long before that.
    private boolean noNumber(long from, long to, String tooLong, String notANumber) {
        for (long at = from; at + 1 < to; at++) {
            if (Memory.getByte(at) == '\r') {
                fail(notANumber);
                return false;
            }
        }
        // The type byte before the number counts too.
        if (to - from + 1 > INLINE_BYTES_MAX) {
            fail(tooLong);
        }
        return false;
    }

    private long inline(Requests requests, long start, long to) {
        long limit = Math.min(to, start + INLINE_BYTES_MAX + 1);
        long newline = start;
        while (newline < limit && Memory.getByte(newline) != '\n') {
            newline++;
        }
        if (newline == limit) {
            return to - start > INLINE_BYTES_MAX ? fail("too big inline request") : NOT_FOUND;
        }
        long end = newline > start && Memory.getByte(newline - 1) == '\r' ? newline - 1 : newline;
        if (!InlineSplitter.split(requests, start, end)) {
            requests.rewind();
            return fail("unbalanced quotes in request");
        }
        if (requests.pendingArguments() > 0) {
            requests.complete(newline + 1);
        }
        return newline + 1;
    }

    private long fail(String what) {
        error = "Protocol error: " + what;
        return NOT_FOUND;
    }

    private static String printable(byte c) {
        return String.valueOf((char) (c & 0xFF));
    }
}
