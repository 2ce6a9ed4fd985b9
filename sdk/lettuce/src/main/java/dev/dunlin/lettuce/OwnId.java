// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The id that the application has given to the writes of one call. Thread: the caller's.
final class OwnId {
    private static final int MAX_BYTES = 256;
    private static final ScopedValue<OwnId> CURRENT = ScopedValue.newInstance();

    private final String id;
    private boolean taken;

    private OwnId(String id) {
        this.id = id;
    }

    static <T extends @Nullable Object> T during(String id, Supplier<T> call) {
        int bytes = id.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "An id must have 1 to %d bytes, but this one has %d"
                            .formatted(MAX_BYTES, bytes));
        }
        var own = new OwnId(id);
        T result = ScopedValue.where(CURRENT, own).call(call::get);
        if (!own.taken) {
            throw new IllegalStateException(
                    "No write has got the id "
                            + id
                            + ". Send it inside withId, through a client of ExactlyOnce."
                            + " Subscribe to a Mono there, and call exec() there for a transaction.");
        }
        return result;
    }

    /// {@return the id for a write that this thread is sending, if there is one}
    static @Nullable String take() {
        if (!CURRENT.isBound()) {
            return null;
        }
        OwnId own = CURRENT.get();
        own.taken = true;
        return own.id;
    }
}
