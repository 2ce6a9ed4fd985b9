// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lettuce.core.output.CommandOutput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a [Reply] of any shape from Lettuce's decoder. An error is a reply like any other.
///
/// Thread: Lettuce's event loop.
final class ReplyOutput extends CommandOutput<byte[], byte[], Reply> {
    /// An array whose items are still arriving.
    private record Open(List<Reply> items, int count) {}

    private final Deque<Open> open = new ArrayDeque<>();

    ReplyOutput() {
        super(NodeConnections.CODEC, new Reply.Nil());
    }

    @Override
    public void set(@Nullable ByteBuffer bytes) {
        add(bytes == null ? new Reply.Nil() : new Reply.Text(ISO_8859_1.decode(bytes).toString()));
    }

    @Override
    public void set(long integer) {
        add(new Reply.Whole(integer));
    }

    @Override
    public void setError(ByteBuffer text) {
        add(new Reply.Failed(UTF_8.decode(text).toString()));
    }

    @Override
    public void multi(int count) {
        if (count > 0) {
            open.push(new Open(new ArrayList<>(), count));
        } else {
            add(count == 0 ? new Reply.Array(List.of()) : new Reply.Nil());
        }
    }

    private void add(Reply reply) {
        Open array = open.peek();
        if (array == null) {
            output = reply;
            return;
        }
        array.items().add(reply);
        if (array.items().size() == array.count()) {
            add(new Reply.Array(open.pop().items()));
        }
    }
}
