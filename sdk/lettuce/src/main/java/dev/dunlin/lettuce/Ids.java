// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The sessions of one client, and its idea of the nodes' time. Thread: any; the lock guards the pool.
final class Ids {
    private static final int MAX_FREE_SESSIONS = 16_384;
    private static final int SESSION_BYTES = 15;
    private static final long CLOCK_VALID_NS = TimeUnit.MINUTES.toNanos(10);

    /// A session has one request at a time.
    record Id(String session, long number, long unixMs) {
        String text() {
            return session + ":" + number + ":" + unixMs;
        }
    }

    private record Reading(long unixMs, long steadyNs) {}

    private final SecureRandom random = new SecureRandom();
    private final Deque<Id> free = new ArrayDeque<>();
    private volatile @Nullable Reading reading;

    boolean knowsTime() {
        return reading != null;
    }

    /// {@return whether the clocks have had time to drift apart}
    boolean isTimeOld() {
        Reading last = reading;
        return last != null && System.nanoTime() - last.steadyNs > CLOCK_VALID_NS;
    }

    /// The time has passed while its reply was under way, so ids are a little behind, which is the safe side.
    void setTime(long unixMs) {
        reading = new Reading(unixMs, System.nanoTime());
    }

    long unixMs() {
        Reading last = reading;
        return last == null
                ? System.currentTimeMillis()
                : last.unixMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.steadyNs);
    }

    synchronized Id next() {
        Id last = free.pollLast();
        if (last != null) {
            return new Id(last.session, last.number + 1, unixMs());
        }
        byte[] session = new byte[SESSION_BYTES];
        random.nextBytes(session);
        return new Id(Base64.getUrlEncoder().encodeToString(session), 1, unixMs());
    }

    /// Only for a request whose outcome is known, because the session's next request replaces its receipt.
    synchronized void release(Id id) {
        if (free.size() == MAX_FREE_SESSIONS) {
            free.removeFirst();
        }
        free.addLast(id);
    }
}
