// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.args.KeyName;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The names of keys that have changed since they were copied, in the order in which that was noticed first.
///
/// Thread: one owner.
final class ChangedKeys {
    /// What the objects of one name take besides its text.
    private static final int OVERHEAD_BYTES = 150;

    private final long bytesMax;
    private final Set<KeyName> names = new HashSet<>();
    private final Queue<KeyName> order = new ArrayDeque<>();
    private long bytes;

    /// @param bytesMax how much memory the names may take
    ChangedKeys(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    int size() {
        return order.size();
    }

    boolean contains(KeyName name) {
        return names.contains(name);
    }

    boolean anyMatch(Predicate<KeyName> test) {
        return order.stream().anyMatch(test);
    }

    /// {@return false when there is no room for another name}
    boolean add(KeyName name) {
        if (names.contains(name)) {
            return true;
        }
        if (bytes + bytesOf(name) > bytesMax) {
            return false;
        }
        names.add(name);
        order.add(name);
        bytes += bytesOf(name);
        return true;
    }

    /// {@return the next name, which is no longer one of these, or null}
    @Nullable KeyName poll() {
        KeyName name = order.poll();
        if (name != null) {
            names.remove(name);
            bytes -= bytesOf(name);
        }
        return name;
    }

    private static long bytesOf(KeyName name) {
        return (long) OVERHEAD_BYTES + name.name().length;
    }
}
