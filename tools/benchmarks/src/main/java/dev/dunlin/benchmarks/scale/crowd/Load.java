// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import java.util.Locale;

/// Clients that do the same thing, and the size of their data.
///
/// @param rounds how often each client sends its requests, and reads their replies
/// @param batch how many commands or elements a round has
/// @param items the keys or elements of the data
public record Load(
        Kind kind, int clients, int rounds, int batch, int items, int itemBytes, Timing timing) {
    /// What the clients do.
    public enum Kind {
        SLOW("read a whole hash"),
        REPLACE("replace a set with SUNIONSTORE"),
        POP("pop jobs from a list"),
        TRANSACTION("renew all TTLs, and read values, in one MULTI"),
        UPLOAD("send a value in parts"),
        PIPELINE("send all GETs and writes before they read"),
        EXPORT("pipeline GETs and QUIT"),
        TRIM("trim a sorted set"),
        PAUSED("pipeline GETs"),
        DOCUMENTS("update JSON documents"),
        HEAP("decode a long JSON text in a script"),
        CLAIM_SCRIPT("claim jobs in a script"),
        CLAIM_MULTI("claim jobs in one MULTI"),
        BURST("send a value, all at once"),
        BATCHES("send SETs in one MULTI, all at once"),
        FAST("read a value or run a script, and do not delay");

        private final String description;

        Kind(String description) {
            this.description = description;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// {@return whether its timing slows the requests, and not the replies}
        boolean uploads() {
            return this == UPLOAD || this == BURST || this == BATCHES;
        }

        boolean takesJobs() {
            return this == POP || this == CLAIM_SCRIPT || this == CLAIM_MULTI;
        }
    }

    /// When the clients work, and how fast.
    ///
    /// @param startMs when the first client starts
    /// @param spreadMs the others start evenly within this time
    /// @param gapMs the pause between two rounds
    /// @param slowMs for this time after it has connected, a client reads or uploads at `bytesPerSecond`, and then at full speed
    /// @param bytesPerSecond 0 for a pause
    public record Timing(int startMs, int spreadMs, int gapMs, int slowMs, int bytesPerSecond) {}

    /// About what a server needs for a key or an element, beyond its bytes.
    static final int OVERHEAD_BYTES = 100;

    /// {@return about how much memory the data takes}
    long dataBytes() {
        return (long) items * (itemBytes + OVERHEAD_BYTES) * (kind == Kind.REPLACE ? 2 : 1);
    }

    /// {@return the same clients with this share of the data and of each round}
    public Load scaled(double size) {
        return new Load(
                kind,
                clients,
                rounds,
                (int) Math.ceil(batch * size),
                (int) Math.ceil(items * size),
                itemBytes,
                timing);
    }

    String describe() {
        String speed =
                timing.bytesPerSecond == 0
                        ? "paused"
                        : String.format(Locale.ROOT, "at %,d bytes/s", timing.bytesPerSecond);
        return String.format(
                Locale.ROOT,
                "%s: %,d clients %s; %,d rounds of %,d; %,d items of %,d bytes; start from %,d to %,d ms%s",
                kind.label(),
                clients,
                kind.description,
                rounds,
                batch,
                items,
                itemBytes,
                timing.startMs,
                timing.startMs + timing.spreadMs,
                timing.slowMs == 0 ? "" : "; " + speed + " for " + timing.slowMs / 1000 + " s");
    }
}
