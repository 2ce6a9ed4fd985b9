// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

/// A text, a path or a change is refused. The message is the whole error reply.
///
/// It has no stack trace, because clients can cause it at will.
public final class JsonException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reply;

    public JsonException(String reply) {
        super(reply, null, false, false);
        this.reply = reply;
    }

    /// {@return the message without the prefix of a reply}
    public String reason() {
        return reply.replaceFirst("^ERR ", "");
    }

    public String reply() {
        return reply;
    }
}
