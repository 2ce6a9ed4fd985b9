// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

/// The commands of clusterctl that faults run. `ClusterctlCommandTest` lists the other commands, each with its reason.
enum ClusterctlCommand {
    CONFIG_SET("config set", true),
    CONFIG_UNSET("config unset", true),
    CONFIG_ROLLBACK("config rollback", true),
    CONFIG_SYNC("config sync", true),
    USER_SET("user set", true),
    USER_DELETE("user delete", true),
    USER_ROLLBACK("user rollback", true),
    FUNCTION_SET("function set", true),
    FUNCTION_STORE("function store", true),
    FUNCTION_DELETE("function delete", true),
    FUNCTION_ROLLBACK("function rollback", true),
    CALL("call", false),
    FAILOVER("failover", true),
    DRAIN("drain", true),
    UNCORDON("uncordon", true),
    RESTART("restart", true),
    DURABILITY_LOSSLESS("durability lossless", true),
    DURABILITY_ASYNC("durability async", true),
    ADD_NODE("add-node", true),
    REMOVE_NODE("remove-node", true),
    REPLACE_NODE("replace-node", true),
    SCALE("scale", true),
    RESHARD("reshard", true),
    REBALANCE("rebalance", true),
    UNDO("undo", true),
    WORKFLOW_WATCH("workflow watch", false),
    WORKFLOW_PAUSE("workflow pause", false),
    WORKFLOW_RESUME("workflow resume", false),
    WORKFLOW_LIMIT("workflow limit", false),
    WORKFLOW_CANCEL("workflow cancel", false),
    WORKFLOW_RETRY("workflow retry", false),
    BACKUP("backup", false),
    IMPORT("import", false);

    /// The command and its verb.
    final String words;

    /// Whether it shows a plan, and starts a workflow.
    final boolean hasPlan;

    ClusterctlCommand(String words, boolean hasPlan) {
        this.words = words;
        this.hasPlan = hasPlan;
    }

    /// {@return whether it talks to the nodes itself}
    boolean needsNoControlPlane() {
        return this == BACKUP || this == IMPORT;
    }
}
