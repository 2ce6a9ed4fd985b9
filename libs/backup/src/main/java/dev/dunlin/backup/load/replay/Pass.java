// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.write.DeferredExpiry;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.log.CommandText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What all inputs share while they are checked, or while they are written.
///
/// @param alone whether everything in the target comes from one input, whose FLUSHALL may then
///     empty it
/// @param held null when no log of writes follows the snapshots, or when the target keeps expired keys by itself
public record Pass(
        Target target,
        LoadOptions options,
        boolean alone,
        Log log,
        @Nullable DeferredExpiry held,
        LoadCounts tally) {
    public static final int LEFT_OUT = -1;

    /// What follows the snapshots.
    public enum Log {
        NONE,
        /// A log that clients may watch, so its transactions stay whole.
        VISIBLE,
        /// A log that no client sees, because the slots are held or the node is temporary.
        HIDDEN
    }

    /// {@return whether a key of this slot is written only if it does not exist}
    boolean keepsExisting(int slot) {
        return options.existing() == LoadOptions.Existing.KEEP || target.kept().contains(slot);
    }

    /// {@return the target's database for one of the source, or [#LEFT_OUT]}
    public int database(int ofSource) {
        Integer only = options.database();
        if (only == null) {
            return ofSource;
        }
        return only == ofSource ? 0 : LEFT_OUT;
    }

    /// {@return the command as the target must get it}
    List<byte[]> timed(List<byte[]> command) {
        if (held != null && held.misses(command)) {
            tally.losses()
                    .add(
                            OmissionKind.EARLY_FIELD_EXPIRY,
                            CommandText.escaped(command.get(1), KeyCount.NAME_BYTES_MAX));
        }
        return held == null ? command : held.hold(command, System.currentTimeMillis());
    }
}
