// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/// Parses replies from a stream. It reads no byte beyond the end of a reply.
///
/// Thread: one.
final class ReplyReader {
    private static final int LINE_CHARS_MAX = 64 << 10;
    private static final int DEPTH_MAX = 16;
    private static final int NIL = -1;

    private final InputStream in;
    private final long lengthMax;
    private boolean resp3;

    ReplyReader(InputStream in, long lengthMax) {
        this.in = in;
        this.lengthMax = Math.min(lengthMax, Integer.MAX_VALUE);
    }

    void acceptResp3() {
        resp3 = true;
    }

    Reply read() throws IOException {
        return read(0);
    }

    private Reply read(int depth) throws IOException {
        String line = line();
        if (line.isEmpty()) {
            throw new MalformedReplyException(line);
        }
        return switch (line.charAt(0)) {
            case '+' -> new Reply.Status(line.substring(1));
            case '-' -> new Reply.Failure(line.substring(1));
            case ':' -> new Reply.Int(number(line));
            case '$' -> bulk(line);
            case '*' -> array(line, depth, 1);
            default -> ofResp3(line, depth);
        };
    }

    private Reply ofResp3(String line, int depth) throws IOException {
        if (!resp3) {
            throw new MalformedReplyException(line);
        }
        return switch (line.charAt(0)) {
            case '_' -> new Reply.NilBulk();
            case '>', '~' -> array(line, depth, 1);
            case '%' -> array(line, depth, 2);
            default -> throw new MalformedReplyException(line);
        };
    }

    private Reply bulk(String line) throws IOException {
        int length = length(line);
        if (length == NIL) {
            return new Reply.NilBulk();
        }
        // Memory is taken as the bytes arrive. If the stream ends early, `next` reports it.
        byte[] bytes = in.readNBytes(length);
        if (next() != '\r' || next() != '\n') {
            throw new MalformedReplyException(line);
        }
        return new Reply.Bulk(bytes);
    }

    private Reply array(String line, int depth, long itemsPerElement) throws IOException {
        int length = length(line);
        if (length == NIL) {
            return new Reply.NilArray();
        }
        if (depth == DEPTH_MAX) {
            throw new MalformedReplyException(line);
        }
        List<Reply> items = new ArrayList<>();
        while (items.size() < length * itemsPerElement) {
            items.add(read(depth + 1));
        }
        return new Reply.Array(items);
    }

    private int length(String line) throws MalformedReplyException {
        long length = number(line);
        if (length < NIL || length > lengthMax) {
            throw new MalformedReplyException(line);
        }
        return (int) length;
    }

    private static long number(String line) throws MalformedReplyException {
        try {
            return Long.parseLong(line, 1, line.length(), 10);
        } catch (NumberFormatException _) {
            throw new MalformedReplyException(line);
        }
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (char c = next(); c != '\n'; c = next()) {
            if (line.length() == LINE_CHARS_MAX) {
                throw new MalformedReplyException(line.toString());
            }
            line.append(c);
        }
        if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
            line.setLength(line.length() - 1);
        }
        return line.toString();
    }

    private char next() throws IOException {
        int next = in.read();
        if (next < 0) {
            throw new EOFException("the server closed the connection");
        }
        return (char) next;
    }
}
