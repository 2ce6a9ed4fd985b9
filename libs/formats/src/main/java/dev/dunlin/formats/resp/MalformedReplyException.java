// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import java.io.IOException;

/// The server sent bytes that are not RESP2, or a reply that is over a limit. The connection cannot be used any more.
public final class MalformedReplyException extends IOException {
    private final String line;

    MalformedReplyException(String line) {
        super("malformed reply: " + line);
        this.line = line;
    }

    /// {@return the line at which reading stopped, which may be empty}
    public String line() {
        return line;
    }

    /// {@return whether the line states the length of a bulk string or an array}
    public boolean isLength() {
        return line.startsWith("$") || line.startsWith("*");
    }
}
