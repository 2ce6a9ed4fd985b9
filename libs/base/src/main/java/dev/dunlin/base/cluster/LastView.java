// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.List;
import java.util.Map;

/// The cluster as a node saw it before it was declared lost. Such a node refuses CLUSTER NODES, and has those lines in CLUSTER INFO.
public final class LastView {
    private static final String FIELD_PREFIX = "cluster_last_view_";

    private LastView() {}

    /// {@return the lines of CLUSTER INFO for a reply to CLUSTER NODES}
    public static String lines(String clusterNodes) {
        var text = new StringBuilder();
        List<String> nodes = clusterNodes.lines().toList();
        for (int i = 0; i < nodes.size(); i++) {
            text.append(FIELD_PREFIX).append(i).append(':').append(nodes.get(i)).append("\r\n");
        }
        return text.toString();
    }

    /// {@return the reply to CLUSTER NODES that a CLUSTER INFO contains; empty if it has none}
    public static String clusterNodes(Map<String, String> clusterInfo) {
        var text = new StringBuilder();
        for (int i = 0; clusterInfo.containsKey(FIELD_PREFIX + i); i++) {
            text.append(clusterInfo.get(FIELD_PREFIX + i)).append('\n');
        }
        return text.toString();
    }
}
