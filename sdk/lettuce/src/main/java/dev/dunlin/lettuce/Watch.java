// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.protocol.CommandArgs;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The keys that the application watches for its next transaction. A node forgets them with the channel, and at any EXEC or UNWATCH on it.
///
/// Thread: any.
final class Watch {
    private static final Object LOST = new Object();

    private final CommandArgs<?, ?> keys;
    private final AtomicReference<@Nullable Object> period = new AtomicReference<>();

    Watch(CommandArgs<?, ?> keys) {
        this.keys = keys;
    }

    CommandArgs<?, ?> keys() {
        return keys;
    }

    /// @param current stands for one channel, from one EXEC or UNWATCH to the next
    void sentIn(Object current) {
        period.updateAndGet(first -> first == null || first.equals(current) ? current : LOST);
    }

    void lose() {
        period.set(LOST);
    }

    boolean holdsIn(Object current) {
        return current.equals(period.get());
    }
}
