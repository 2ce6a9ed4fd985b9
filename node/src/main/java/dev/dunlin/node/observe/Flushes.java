// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/// Remembers the latest calls of FLUSHALL and similar commands, so that a control plane can record them afterwards.
///
/// Thread: owned by the node's loop.
public final class Flushes {
    private static final int KEPT_MAX = 16;

    /// @param command with its arguments
    public record Flush(long unixMs, String user, String address, int database, String command) {}

    private final Deque<Flush> latest = new ArrayDeque<>();
    private long count;

    public void add(Flush flush) {
        if (latest.size() == KEPT_MAX) {
            latest.removeFirst();
        }
        latest.addLast(flush);
        count++;
    }

    /// {@return the fields of INFO; none before the first flush} Spaces separate the parts, because a user's name may have commas.
    public Map<String, String> fields() {
        var fields = new LinkedHashMap<String, String>();
        if (count > 0) {
            fields.put("flushes", Long.toString(count));
        }
        long number = count - latest.size();
        for (Flush flush : latest) {
            number++;
            fields.put(
                    "flush_" + number,
                    "time="
                            + flush.unixMs()
                            + " user="
                            + oneWord(flush.user())
                            + " addr="
                            + oneWord(flush.address())
                            + " db="
                            + flush.database()
                            + " command="
                            + flush.command());
        }
        return fields;
    }

    private static String oneWord(String text) {
        return text.replaceAll("[\\x00-\\x20]", "_");
    }
}
