// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// Something that has happened to the cluster. It never holds a secret.
///
/// @param number its position in the log; 0 before it is logged
/// @param object the address of a node, the id of a workflow, or `cluster`
/// @param details the facts in the text, for programs
public record Event(
        long number,
        long unixMs,
        Kind kind,
        String object,
        String text,
        Map<String, String> details) {
    /// The names are stable.
    public enum Kind {
        FAILOVER,
        NODE_JOINED,
        NODE_LEFT,
        NODE_DOWN,
        NODE_UP,
        NODE_RESTARTED,
        CLUSTER_DOWN,
        CLUSTER_UP,
        SLOTS_MOVED,
        WORKFLOW,
        ORDER,
        FLUSH,
        SET_ASIDE,
        DATA_LOST,
        LOSS_ACCEPTED,
        WRITES_DROPPED,
        BACKUP,
        /// A restore, an import or a merge.
        LOAD,
        /// A node has kept clients waiting.
        STALL
    }

    /// The detail that identifies a report of `clusterctl`, so that it is logged once.
    static final String REPORT = "report";

    /// Users' text, such as a reason, is cut to this length, so that the log stays bounded.
    private static final int CHARS_MAX = 500;

    /// Cuts long texts, and copies the map.
    public Event {
        text = cut(text);
        var copy = new TreeMap<String, String>();
        details.forEach((name, value) -> copy.put(name, cut(value)));
        details = Collections.unmodifiableMap(copy);
    }

    Event(long unixMs, Kind kind, String object, String text, Map<String, String> details) {
        this(0, unixMs, kind, object, text, details);
    }

    private static String cut(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 3) + "...";
    }
}
