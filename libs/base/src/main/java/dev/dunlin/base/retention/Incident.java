// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

/// Something after which backups may lack data that earlier ones have.
///
/// @param id the same in every run that sees this incident
/// @param timeMs a Unix time, by the clock that names the backups; it has no meaning for an outage
/// @param text completes "the last backup from before ..."
/// @param resolved whether it is a loss whose writes were restored or given up. It causes a hold too, but lets the time of holds run out
public record Incident(Kind kind, String id, long timeMs, String text, boolean resolved) {
    public Incident(Kind kind, String id, long timeMs, String text) {
        this(kind, id, timeMs, text, false);
    }

    /// Each kind has its own limit, so that a database that is flushed daily leaves room for a real loss.
    public enum Kind {
        /// A node reports that it has lost writes.
        LOSS(16),
        /// A backup has far less data than the one before it; see [Census].
        DROP(4),
        FLUSH(4),
        /// A node does not answer, so a loss cannot be excluded.
        OUTAGE(8);

        private final int holdsMax;

        Kind(int holdsMax) {
            this.holdsMax = holdsMax;
        }

        public int holdsMax() {
            return holdsMax;
        }
    }
}
