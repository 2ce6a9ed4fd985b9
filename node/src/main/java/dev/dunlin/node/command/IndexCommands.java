// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.Args;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands that RediSearch replicates for its indexes, aliases, dictionaries and synonyms. They change no key, and a
/// node drops that data from a snapshot too. So it skips them in a primary's stream and in an append-only file.
///
/// Thread: owned by the node's loop.
public final class IndexCommands {
    private static final Logger LOG = LoggerFactory.getLogger(IndexCommands.class);
    private static final int NAME_BYTES_MAX = 32;

    private static final Set<String> WITHOUT_KEYS =
            Set.of(
                    "ft._createifnx",
                    "ft._alterifnx",
                    "ft._aliasaddifnx",
                    "ft._aliasdelifx",
                    "ft.aliasupdate",
                    "ft.dictadd",
                    "ft.dictdel",
                    "ft.synupdate");

    /// It may delete the index's documents, unless its last argument says that the primary has sent those deletions.
    private static final String DROP = "ft._dropindexifx";

    private boolean warned;

    IndexCommands() {}

    /// {@return whether a logged command is one of these}
    public static boolean includes(Args args) {
        String name = args.bytesAsText(0, NAME_BYTES_MAX).toLowerCase(Locale.ROOT);
        return WITHOUT_KEYS.contains(name)
                || (name.equals(DROP)
                        && args.count() == 3
                        && args.bytesAsText(2, NAME_BYTES_MAX).equals("_FORCEKEEPDOCS"));
    }

    /// {@return whether a logged command is skipped} The first one gets a warning.
    boolean skips(Args args) {
        if (!includes(args)) {
            return false;
        }
        if (!warned) {
            warned = true;
            LOG.warn(
                    "commands about search indexes are skipped, because Dunlin has no search; keys are not affected command={}",
                    args.bytesAsText(0, NAME_BYTES_MAX));
        }
        return true;
    }
}
