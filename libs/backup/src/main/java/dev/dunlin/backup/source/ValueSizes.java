// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import dev.dunlin.backup.server.Link;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.List;

/// Asks a server for the sizes of values with MEMORY USAGE, before they are read. That command is cheap only if it takes samples, which
/// miss a few large elements among many small ones. So all elements are counted afterwards, where it matters and does not take long.
///
/// Thread: one at a time.
public final class ValueSizes {
    /// The server does not show sizes.
    public static final long UNKNOWN = -1;

    /// The key does not exist.
    public static final long ABSENT = -2;

    private static final int SAMPLES = 256;

    /// Those of an estimate, without the key.
    private static final List<byte[]> WORDS =
            ValueCommands.words("MEMORY", "USAGE", "SAMPLES", SAMPLES);

    /// A smaller value has fewer elements than there are samples.
    private static final long SAMPLED_BYTES_MIN = 4096;

    /// Counting the elements of so much takes some milliseconds. A larger value is read alone or in parts anyway.
    public static final long COUNTED_BYTES_MAX = 16 << 20;

    private final BudgetedLink link;
    private boolean shown = true;

    public ValueSizes(BudgetedLink link) {
        this.link = link;
    }

    /// {@return false once the server has refused the command}
    public boolean areShown() {
        return shown;
    }

    /// Adds the request for an estimate to the pipeline.
    public void sendEstimate(byte[] key) throws IOException {
        link.send(List.of(WORDS.get(0), WORDS.get(1), key, WORDS.get(2), WORDS.get(3)));
    }

    /// {@return whether an estimate may be far too low, so that [#sendCount] is due}
    public static boolean needsCount(long estimate) {
        return estimate >= SAMPLED_BYTES_MIN && estimate <= COUNTED_BYTES_MAX;
    }

    /// Adds the request for the exact size to the pipeline. The estimates of one pipeline may add up to [#COUNTED_BYTES_MAX].
    public void sendCount(byte[] key) throws IOException {
        link.send("MEMORY", "USAGE", key, "SAMPLES", 0);
    }

    /// {@return the bytes in the reply to either request, or [#ABSENT], or [#UNKNOWN]}
    public long of(Object reply) throws IOException {
        if (reply instanceof Link.Refusal refusal) {
            // The caller's next command meets a redirect or an outage again.
            if (List.of("ERR", "NOPERM").contains(refusal.text().split(" ", 2)[0])) {
                shown = false;
                link.budget()
                        .warn(
                                "a server refuses MEMORY USAGE, so the size of a value is not known before it is read. Values above"
                                        + " 1 MiB can make a nearly full server evict keys or refuse writes, and reading it is slower;"
                                        + " give the user the right +memory|usage");
            }
            return UNKNOWN;
        }
        try {
            return reply.equals("") ? ABSENT : Long.parseLong(reply.toString());
        } catch (NumberFormatException _) {
            throw link.link().notRedis();
        }
    }
}
