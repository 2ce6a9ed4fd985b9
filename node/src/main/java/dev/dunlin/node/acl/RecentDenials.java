// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.cluster.RecentDenial;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// Which commands were denied to which users lately.
///
/// Unlike [DenialLog], it has no names of keys or channels. So an application that is denied a thousand keys has one entry, and
/// the control plane can read all entries at every poll.
///
/// Thread: owned by the node's loop.
final class RecentDenials {
    static final int ENTRIES_MAX = 32;

    private record Subject(User user, String command, Denial.Reason reason) {}

    private record Series(long count, long lastMs) {
        boolean hasEnded(long steadyMs) {
            return steadyMs - lastMs >= RecentDenial.KEPT_MS;
        }
    }

    /// The latest last.
    private final SequencedMap<Subject, Series> entries = new LinkedHashMap<>();

    void add(User user, String command, Denial.Reason reason, long steadyMs) {
        var subject = new Subject(user, command, reason);
        Series before = entries.get(subject);
        long count = before == null || before.hasEnded(steadyMs) ? 1 : before.count + 1;
        entries.putLast(subject, new Series(count, steadyMs));
        if (entries.size() > ENTRIES_MAX) {
            entries.pollFirstEntry();
        }
    }

    void forget(User user) {
        entries.keySet().removeIf(subject -> subject.user.equals(user));
    }

    void clear() {
        entries.clear();
    }

    /// {@return the latest first}
    List<RecentDenial> list(long steadyMs, Predicate<String> isDangerous) {
        return entries.reversed().entrySet().stream()
                .filter(entry -> !entry.getValue().hasEnded(steadyMs))
                .map(entry ->
                        new RecentDenial(
                                entry.getKey().user.name(),
                                entry.getKey().command,
                                entry.getKey().reason.name().toLowerCase(Locale.ROOT),
                                entry.getValue().count,
                                steadyMs - entry.getValue().lastMs,
                                isDangerous.test(entry.getKey().command)))
                .toList();
    }
}
