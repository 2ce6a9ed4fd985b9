// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;

/// The data of one shard or server. It is read twice: to check it, and to write it.
public interface Input {
    String name();

    long bytes();

    /// {@return the slots whose keys count} Other keys are copies that a slot migration has made.
    SlotSet slots();

    /// Passes everything to `replay`, and counts the bytes in `phase`.
    void read(Replay replay, Progress.Phase phase) throws IOException;
}
