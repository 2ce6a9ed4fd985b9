// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.output.CommandOutput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records the replies to one attempt: one for a command, and for a transaction also those to MULTI and to each queued command.
///
/// Thread: the channel's, and after the attempt's end the sender's.
final class Replies<K, V> extends CommandOutput<K, V, Void> {
    private final int expected;
    private final List<Reply> whole = new ArrayList<>(1);
    private List<Consumer<CommandOutput<?, ?, ?>>> calls = new ArrayList<>(2);
    private @Nullable String firstError;
    private boolean isNull;

    Replies(RedisCodec<K, V> codec, int expected) {
        super(codec, null);
        this.expected = expected;
    }

    /// Forgets the replies that have redirected the attempt.
    void clear() {
        whole.clear();
        error = null;
    }

    boolean areComplete() {
        return whole.size() == expected;
    }

    List<Reply> all() {
        return whole;
    }

    @Override
    public void complete(int depth) {
        calls.add(output -> output.complete(depth));
        if (depth == 0) {
            whole.add(new Reply(calls, firstError, isNull));
            calls = new ArrayList<>(2);
            firstError = null;
            isNull = false;
            if (areComplete()) {
                // Lettuce follows a redirect that it finds here.
                error = VerdictRules.decisiveError(whole);
            }
        }
    }

    @Override
    public void set(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            isNull |= calls.isEmpty();
            calls.add(output -> output.set(null));
        } else {
            ByteBuffer copy = copy(bytes);
            calls.add(output -> output.set(copy));
        }
    }

    @Override
    public void setSingle(ByteBuffer bytes) {
        ByteBuffer copy = copy(bytes);
        calls.add(output -> output.setSingle(copy));
    }

    @Override
    public void setBigNumber(ByteBuffer bytes) {
        ByteBuffer copy = copy(bytes);
        calls.add(output -> output.setBigNumber(copy));
    }

    @Override
    public void setError(ByteBuffer bytes) {
        ByteBuffer copy = copy(bytes);
        if (calls.isEmpty()) {
            firstError = decodeString(copy.duplicate());
        }
        calls.add(output -> output.setError(copy));
    }

    @Override
    public void set(long integer) {
        calls.add(output -> output.set(integer));
    }

    @Override
    public void set(double number) {
        calls.add(output -> output.set(number));
    }

    @Override
    public void set(boolean value) {
        calls.add(output -> output.set(value));
    }

    @Override
    public void multiArray(int count) {
        isNull |= calls.isEmpty() && count < 0;
        calls.add(output -> output.multiArray(count));
    }

    @Override
    public void multiMap(int count) {
        calls.add(output -> output.multiMap(count));
    }

    @Override
    public void multiSet(int count) {
        calls.add(output -> output.multiSet(count));
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }
}
