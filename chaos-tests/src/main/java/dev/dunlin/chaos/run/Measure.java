// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

/// The figures that runs are compared by.
public enum Measure {
    /// Operations that were acknowledged.
    OPERATIONS("acknowledged operations", "operations", ""),
    /// Faults that took effect.
    FAULTS("faults that took effect", "faults", ""),
    /// Replicas that became primaries.
    FAILOVERS("failovers", "failovers", ""),
    /// Members of in-sync sets that a fault took away while writes waited for their commit. Only mixes in lossless mode have it.
    MEMBERS_LOST_UNCOMMITTED("members lost while writes were uncommitted", "uncommitted", ""),
    /// Lost writes that WAIT had confirmed on all replicas.
    CONFIRMED_LOST("lost after WAIT", "confirmed", "writes"),
    /// Writes that ran more than once, because a client without ids resent them. That breaks no promise.
    RAN_TWICE("writes that a resending client without ids ran twice", "twice", "writes"),
    /// Operations that a replaced primary answered although they were sent after the new one had served.
    SERVED_BY_OLD_PRIMARY("answered by a replaced primary", "late answers", "operations"),
    /// Fault to the first write acknowledged by another node.
    FAILOVER_MS("failover", "failover", "ms"),
    /// How long the hit primary kept acknowledging writes that were sent after the fault was in place.
    ACK_WINDOW_MS("old primary kept acknowledging", "acks for", "ms"),
    /// Number of writes acknowledged by the hit primary that were sent after the fault was in place.
    ACKED_AFTER_FAULT(
            "acknowledged after the fault by the old primary", "acked after fault", "writes"),
    /// Acknowledged writes that are missing at the end.
    LOST_WRITES("acknowledged and lost", "lost", "writes"),
    /// Time between the first and the last acknowledgement of a lost write.
    LOST_SPAN_MS("lost window", "window", "ms"),
    /// Writes acknowledged by the old primary after its successor had acknowledged one.
    ZOMBIE_ACKS("zombie acknowledgements", "late acks", "writes"),
    /// Reads that returned less than was acknowledged before they began.
    STALE_READS("stale reads", "stale", "reads"),
    /// Longest time without an acknowledged write on the shard that was hit.
    WRITE_GAP_MS("longest gap between writes", "gap", "ms"),
    /// Longest time without an acknowledged write on a shard that was not hit.
    OTHER_SHARDS_GAP_MS("longest gap on other shards", "gap elsewhere", "ms"),
    /// Heal (or the end of the fault) to a settled cluster.
    SETTLE_MS("settled after the heal", "settled", "ms"),
    /// Age of the oldest acknowledged write that a crash has lost.
    OLDEST_LOST_MS("age of the oldest lost write", "oldest lost", "ms"),
    /// Lost writes that the last complete save must have contained.
    LOST_BEFORE_SAVE("lost although saved", "saved", "writes"),
    /// Start of the process to its first answer.
    READY_MS("ready after the restart", "ready", "ms"),
    /// Crashes during a save or a rewrite.
    IN_SNAPSHOT("crashes during a snapshot", "in snapshot", ""),
    /// Nodes that ended by themselves.
    EXITS("nodes that ended", "ended", ""),
    /// Longest wait of a read or a PING during the fault.
    LONGEST_WAIT_MS("longest wait for a reply", "wait", "ms"),
    /// Repair of the disk to an acknowledged write of every client.
    RESUMED_MS("writes resumed after the repair", "resumed", "ms"),
    /// Most resident memory of the node.
    MEMORY_MIB("most resident memory", "RSS MiB", "MiB"),
    /// Slot migrations after which the target's shard owns the slots.
    MIGRATED("migrations that took effect", "migrated", ""),
    /// Commands that the operator of a drill ran because `clusterctl check` advised them.
    ADVISED_COMMANDS("advised commands", "commands", ""),
    /// A disaster to the moment from which all slots were served.
    SERVED_MS("all slots served after the disaster", "served", "ms"),
    /// Times of an archive that were restored and compared.
    RESTORES("restores to a time", "restores", ""),
    /// Switchovers between two clusters that were finished.
    SWITCHOVERS("switchovers", "switchovers", ""),
    /// Longest time in which a follower made no progress.
    FOLLOWER_STOP_MS("longest stop of a follower", "stop", "ms"),
    /// Latest wake-up of a thread of the harness.
    STALL_MS("worst stall of the machine", "stall", "ms"),
    /// Runnable threads for each processor, on average over the last minute.
    LOAD("runnable threads per processor", "load", "");

    private final String text;
    private final String brief;
    private final String unit;

    Measure(String text, String brief, String unit) {
        this.text = text;
        this.brief = brief;
        this.unit = unit;
    }

    /// {@return whether it says something about the machine, not about a server}
    public boolean ofMachine() {
        return this == STALL_MS || this == LOAD;
    }

    /// {@return its name for people}
    public String text() {
        return text;
    }

    /// {@return a shorter name for narrow columns}
    public String brief() {
        return brief;
    }

    /// {@return its unit}
    public String unit() {
        return unit;
    }
}
