// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Remembers the latest calls of FLUSHALL and similar commands, so that a control plane can record them afterwards.
///
/// Thread: owned by the node's loop.
public final class Flushes {
    private static final int KEPT_MAX = 16;
    private static final Pattern OF_KEYS = Pattern.compile("FLUSHALL|FLUSHDB|CLUSTER FLUSHSLOT\\b");

    /// @param command with its arguments
    public record Flush(long unixMs, String user, String address, int database, String command) {}

    private final Deque<Flush> latest = new ArrayDeque<>();
    private long count;
    private String lastOfKeys = "";

    public void add(Flush flush) {
        if (latest.size() == KEPT_MAX) {
            latest.removeFirst();
        }
        latest.addLast(flush);
        count++;
        if (OF_KEYS.matcher(flush.command()).lookingAt()) {
            lastOfKeys = text(flush);
        }
    }

    /// {@return the last flush that has deleted keys, as INFO shows it; empty if there is none} It may be from before this start.
    public String lastOfKeys() {
        return lastOfKeys;
    }

    public void lastOfKeys(String text) {
        lastOfKeys = text;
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
            fields.put("flush_" + number, text(flush));
        }
        if (!lastOfKeys.isEmpty()) {
            fields.put("flush_last", lastOfKeys);
        }
        return fields;
    }

    private static String text(Flush flush) {
        return "time="
                + flush.unixMs()
                + " user="
                + oneWord(flush.user())
                + " addr="
                + oneWord(flush.address())
                + " db="
                + flush.database()
                + " command="
                + flush.command();
    }

    private static String oneWord(String text) {
        return text.replaceAll("[\\x00-\\x20]", "_");
    }
}
