// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.node.heap.HeapAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/// The commands that stood out in one way, the latest first.
///
/// Thread: owned by the node's loop.
public final class CommandLog {
    /// What the commands of a log have in common.
    public enum Kind {
        SLOW,
        LARGE_REQUEST,
        LARGE_REPLY
    }

    /// How many arguments an entry has at most. When there were more, the last one says how many are missing.
    public static final int ARGUMENTS_MAX = 32;

    /// How many bytes of an argument are kept. A longer one is cut, and then says how many are missing.
    public static final int ARGUMENT_BYTES_MAX = 128;

    // About what an entry and each of its arguments take of the Java heap besides their bytes.
    private static final int ENTRY_BYTES = 200;
    private static final int ARGUMENT_BYTES = 28;

    /// One command.
    ///
    /// @param id rises by one with each entry, also after [#clear]
    /// @param timeSeconds Unix time when it ran
    /// @param value microseconds that it took, or bytes of its request or reply
    /// @param arguments cut to the limits above
    /// @param peer the client as `ip:port`
    /// @param clientName as CLIENT SETNAME gave it, or empty
    /// @param user one character for each byte
    public record Entry(
            long id,
            long timeSeconds,
            long value,
            List<byte[]> arguments,
            String peer,
            String clientName,
            String user) {
        public Entry {
            arguments = Collections.unmodifiableList(new ArrayList<>(arguments));
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long nextId;
    private long max;
    private final HeapAccount heap;

    /// @param heap a new account; the oldest entries are dropped when it is too large
    public CommandLog(HeapAccount heap) {
        this.heap = heap;
    }

    private static long heapBytes(Entry entry) {
        long bytes = (long) ENTRY_BYTES + entry.clientName.length() + entry.user.length();
        for (byte[] argument : entry.arguments) {
            bytes += ARGUMENT_BYTES + argument.length;
        }
        return bytes;
    }

    /// Keeps at most this many entries from now on.
    public void limit(long entriesMax) {
        max = entriesMax;
        while (entries.size() > max || heap.shouldShrink()) {
            heap.release(heapBytes(entries.removeLast()));
        }
    }

    /// Adds an entry, and drops the oldest one if there are too many.
    public void add(
            long timeSeconds,
            long value,
            List<byte[]> arguments,
            String peer,
            String clientName,
            String user) {
        entries.addFirst(
                new Entry(nextId++, timeSeconds, value, arguments, peer, clientName, user));
        heap.charge(heapBytes(entries.getFirst()));
        limit(max);
    }

    public int size() {
        return entries.size();
    }

    /// {@return the latest `count` entries}
    public List<Entry> latest(long count) {
        List<Entry> latest = new ArrayList<>();
        Iterator<Entry> each = entries.iterator();
        while (each.hasNext() && latest.size() < count) {
            latest.add(each.next());
        }
        return latest;
    }

    public void clear() {
        entries.clear();
        heap.release(heap.bytes());
    }
}
