// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.KeysOfWrite;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Chooses writes of a log. A search and its undo use the same one, so they agree. Pure.
///
/// @param keys null for all. FLUSHALL and FLUSHDB pass every filter
/// @param commands their names; none for all
public record WriteFilter(@Nullable KeyFilter keys, Set<String> commands) {
    public WriteFilter {
        commands =
                commands.stream()
                        .map(name -> name.toUpperCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /// Exclusions do not count here. They spare their own keys, and must not spare the rest of a transaction.
    boolean matches(Write write) {
        return (commands.isEmpty() || commands.contains(CommandText.name(write.words())))
                && (keys == null
                        || (write instanceof Write.OnSlots whole && whole.clears())
                        || (write instanceof Write.OnKeys
                                && KeysOfWrite.of(write.words()).stream()
                                        .anyMatch(keys::includes)));
    }

    /// {@return whether any write of a transaction or a script matches} All its writes are then undone.
    boolean matches(Change change) {
        return change.writes().stream().anyMatch(this::matches);
    }

    /// {@return a key that a write changes, and that the filter does not take}
    Optional<byte[]> otherKeyOf(Write write) {
        return write instanceof Write.OnSlots || keys == null
                ? Optional.empty()
                : KeysOfWrite.of(write.words()).stream()
                        .filter(key -> !keys.takes(key))
                        .findFirst();
    }

    /// {@return those of the keys that a write changes which the filter takes}
    List<byte[]> keysOf(Write write) {
        return write instanceof Write.OnSlots
                ? List.of()
                : KeysOfWrite.of(write.words()).stream()
                        .filter(key -> keys == null || keys.takes(key))
                        .toList();
    }
}
