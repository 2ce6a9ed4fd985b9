// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.observe.InfoText;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// What was refused lately, for ACL LOG, and how often in all, for INFO.
///
/// Thread: owned by the node's loop.
public final class DenialLog {
    /// The same event is counted in an entry that is among the newest few, and not older than this.
    private static final long SAME_MS_MAX = 60_000;

    private static final int SAME_ENTRIES_MAX = 10;

    private static final int ENTRIES_MAX = 10_000;

    /// About what an entry takes of the Java heap besides its texts.
    private static final int ENTRY_BYTES = 220;

    /// Longer names are cut.
    public static final int NAME_BYTES_MAX = 512;

    /// @param context `toplevel`, `multi` or `lua`
    /// @param object the command, key, channel or database
    public record Event(Denial.Reason reason, String context, String object, String user) {}

    /// @param client the last one, as CLIENT INFO shows it
    /// @param updatedMs by the node's steady clock; the other times are dates
    public record Entry(
            long id,
            Event event,
            long count,
            String client,
            long createdUnixMs,
            long updatedUnixMs,
            long updatedMs) {}

    /// The newest first.
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    private final Map<Denial.Reason, Long> counts = new EnumMap<>(Denial.Reason.class);
    private long nextId;
    private final HeapAccount heap;

    /// @param heap a new account; the oldest entries are dropped when it is too large
    public DenialLog(HeapAccount heap) {
        this.heap = heap;
    }

    private static long heapBytes(Entry entry) {
        return (long) ENTRY_BYTES
                + entry.client.length()
                + entry.event.object.length()
                + entry.event.user.length();
    }

    public void add(Event event, String client, long steadyMs, long unixMs, long entriesMax) {
        counts.merge(event.reason, 1L, Long::sum);
        Entry same =
                entries.stream()
                        .limit(SAME_ENTRIES_MAX)
                        .filter(entry ->
                                entry.event.equals(event)
                                        && steadyMs - entry.updatedMs <= SAME_MS_MAX)
                        .findFirst()
                        .orElse(null);
        if (same == null) {
            entries.addFirst(new Entry(nextId++, event, 1, client, unixMs, unixMs, steadyMs));
        } else {
            entries.remove(same);
            heap.release(heapBytes(same));
            entries.addFirst(
                    new Entry(
                            same.id,
                            event,
                            same.count + 1,
                            client,
                            same.createdUnixMs,
                            unixMs,
                            steadyMs));
        }
        heap.charge(heapBytes(entries.getFirst()));
        while (entries.size() > Math.min(entriesMax, ENTRIES_MAX) || heap.shouldShrink()) {
            heap.release(heapBytes(entries.removeLast()));
        }
    }

    public List<Entry> newest(long count) {
        return entries.stream().limit(count).toList();
    }

    /// Forgets the entries, but not the counts.
    public void clear() {
        entries.clear();
        heap.release(heap.bytes());
    }

    public void writeInfo(InfoText text) {
        text.field("acl_access_denied_auth", count(Denial.Reason.AUTH))
                .field("acl_access_denied_cmd", count(Denial.Reason.COMMAND))
                .field("acl_access_denied_key", count(Denial.Reason.KEY))
                .field("acl_access_denied_channel", count(Denial.Reason.CHANNEL))
                .field("acl_access_denied_db", count(Denial.Reason.DATABASE));
    }

    private long count(Denial.Reason reason) {
        return counts.getOrDefault(reason, 0L);
    }
}
