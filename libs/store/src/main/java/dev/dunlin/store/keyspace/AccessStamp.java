// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Entry;

/// The 24 bits in which an entry records how it is accessed. Their meaning depends on the eviction policy.
///
/// ```
/// by time       | seconds of the clock, wrapped to 24 bits                |    when it was last accessed (LRM: changed)
/// by frequency  | minutes of the clock, 16 bits | logarithmic counter u8  |    the counter in that minute; it decays later
/// ```
///
/// The counter is Redis's: an access raises it with a probability of `1 / ((counter - 5) * factor + 1)`, so that 255 stands for
/// about a million accesses with the usual factor of 10, and `decayMinutes` without an access lower it by one. After a change
/// between the two forms, what an entry has recorded is misread until it is accessed again.
///
/// Thread: owned by the node's loop.
public final class AccessStamp {
    /// The counter of a new key. It is not 0, so that the key is not evicted before clients had a chance to access it.
    public static final int FRESH_COUNTER = 5;

    private static final int CLOCK_MASK = 0xFF_FFFF;
    private static final int MINUTES_MASK = 0xFFFF;
    private static final int COUNTER_MAX = 0xFF;

    /// What a file records about accesses.
    public enum Recorded {
        NOTHING,
        IDLE_TIME,
        /// The time since the last change, which files hold as an idle time.
        UNCHANGED_TIME,
        FREQUENCY
    }

    private Recorded recorded = Recorded.NOTHING;
    private boolean byFrequency;
    private boolean byChange;
    private int logFactor = 10;
    private int decayMinutes = 1;
    private int clock;
    private int minutes;

    /// State of a small random number generator; never 0.
    private long random = 0x9E37_79B9_7F4A_7C15L;

    /// @param matters what files should record, because eviction depends on it. For [Recorded#FREQUENCY] accesses are counted,
    /// otherwise they are timed
    /// @param factor how much harder each step of the counter is than the one before (`lfu-log-factor`)
    /// @param decay minutes without an access that lower the counter by one, 0 for never (`lfu-decay-time`)
    public void configure(Recorded matters, int factor, int decay) {
        recorded = matters;
        byFrequency = matters == Recorded.FREQUENCY;
        byChange = matters == Recorded.UNCHANGED_TIME;
        logFactor = factor;
        decayMinutes = decay;
    }

    /// @param steadyMs the steady clock
    public void time(long steadyMs) {
        clock = (int) (steadyMs / 1000) & CLOCK_MASK;
        minutes = (int) (steadyMs / 60_000) & MINUTES_MASK;
    }

    /// {@return whether accesses are counted rather than timed}
    public boolean isByFrequency() {
        return byFrequency;
    }

    /// {@return what a file should record about accesses}
    public Recorded recorded() {
        return recorded;
    }

    /// {@return the clock in seconds, wrapped to 24 bits}
    public int clock() {
        return clock;
    }

    /// {@return the access bits of a new entry}
    public int fresh() {
        return byFrequency ? minutes << 8 | FRESH_COUNTER : clock;
    }

    /// Records an access to an entry.
    public void touch(long entry) {
        if (byFrequency) {
            int counter = raise(frequency(Entry.access(entry)));
            Entry.access(entry, minutes << 8 | counter);
        } else if (Entry.access(entry) != clock && !byChange) {
            Entry.access(entry, clock);
        }
    }

    /// {@return whether only changes are timed, through [#changed], and other accesses are not}
    public boolean isByChange() {
        return byChange;
    }

    /// Records a change of an entry; only if [#isByChange].
    public void changed(long entry) {
        Entry.access(entry, clock);
    }

    /// {@return the access bits of an entry that comes from a file or another node, with the statistics that came with it}
    ///
    /// @param idleSeconds since its last access, negative when unknown
    /// @param counter its frequency, negative when unknown
    public int restored(long idleSeconds, int counter) {
        if (byFrequency) {
            return counter < 0 ? fresh() : minutes << 8 | counter;
        }
        if (idleSeconds < 0) {
            return clock;
        }
        // An idle time that reaches back beyond the clock's
        // last wrap counts as half of the clock's range.
        return idleSeconds > clock
                ? (clock + CLOCK_MASK / 2) % CLOCK_MASK
                : (int) (clock - idleSeconds);
    }

    /// {@return the seconds since the last access, from an entry's access bits; only when accesses are timed}
    public int idleSeconds(int access) {
        return (clock - access) & CLOCK_MASK;
    }

    /// {@return the counter after its decay until now, from an entry's access bits; only when accesses are counted}
    public int frequency(int access) {
        int counter = access & COUNTER_MAX;
        if (decayMinutes == 0) {
            return counter;
        }
        int passed = (minutes - (access >>> 8)) & MINUTES_MASK;
        return Math.max(0, counter - passed / decayMinutes);
    }

    private int raise(int counter) {
        if (counter == COUNTER_MAX) {
            return counter;
        }
        long steps = (long) Math.max(0, counter - FRESH_COUNTER) * logFactor;
        random ^= random << 13;
        random ^= random >>> 7;
        random ^= random << 17;
        double drawn = (random >>> 11) * 0x1p-53;
        return drawn * (steps + 1) < 1 ? counter + 1 : counter;
    }
}
