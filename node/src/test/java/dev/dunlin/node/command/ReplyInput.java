// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// What a server sends, with a buffer. It can cut off whole replies as bytes, because most replies of two servers are equal and nobody
/// needs to read them.
public final class ReplyInput extends InputStream {
    private final InputStream in;
    private byte[] buffer = new byte[1 << 16];
    private int start;
    private int end;

    public ReplyInput(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        if (start == end && !fill()) {
            return -1;
        }
        return buffer[start++] & 0xFF;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (start == end && !fill()) {
            return -1;
        }
        int bytes = Math.min(length, end - start);
        System.arraycopy(buffer, start, to, offset, bytes);
        start += bytes;
        return bytes;
    }

    /// {@return the bytes of the next reply}
    byte[] reply() throws IOException {
        int length = endOfReply(0);
        need(length);
        byte[] reply = Arrays.copyOfRange(buffer, start, start + length);
        start += length;
        return reply;
    }

    /// Positions count from the first byte that is not read yet, because bytes move when the buffer is full.
    private int endOfReply(int position) throws IOException {
        int next = position + 1;
        while (at(next) != '\n') {
            next++;
        }
        next++;
        return switch (at(position)) {
            case '$', '=' -> {
                int bytes = number(position + 1);
                yield bytes < 0 ? next : next + bytes + 2;
            }
            case '*', '~', '>' -> endOfElements(next, number(position + 1));
            case '%' -> endOfElements(next, 2 * number(position + 1));
            default -> next;
        };
    }

    private int endOfElements(int position, int count) throws IOException {
        int next = position;
        for (int i = 0; i < count; i++) {
            next = endOfReply(next);
        }
        return next;
    }

    private int number(int position) throws IOException {
        if (at(position) == '-') {
            return -1;
        }
        int number = 0;
        for (int i = position; at(i) != '\r'; i++) {
            number = 10 * number + at(i) - '0';
        }
        return number;
    }

    private byte at(int position) throws IOException {
        need(position + 1);
        return buffer[start + position];
    }

    private void need(int bytes) throws IOException {
        while (end - start < bytes) {
            if (!fill()) {
                throw new EOFException("the server has closed the connection");
            }
        }
    }

    private boolean fill() throws IOException {
        if (start == end) {
            start = 0;
            end = 0;
        } else if (end == buffer.length) {
            byte[] next = start > buffer.length / 2 ? buffer : new byte[2 * buffer.length];
            System.arraycopy(buffer, start, next, 0, end - start);
            buffer = next;
            end -= start;
            start = 0;
        }
        int bytes = in.read(buffer, end, buffer.length - end);
        end += Math.max(0, bytes);
        return bytes > 0;
    }
}
