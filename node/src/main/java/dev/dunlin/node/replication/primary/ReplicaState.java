// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

/// State of a replica, as its primary sees it.
public enum ReplicaState {
    /// It waits for the next snapshot to start.
    WAIT_SNAPSHOT("wait_bgsave"),
    /// It receives the data set.
    SEND_SNAPSHOT("send_bulk"),
    /// A data set that ends with a mark has been sent. Nothing may follow before the first ACK.
    AWAIT_ACK("online"),
    /// It receives the command stream.
    ONLINE("online");

    private final String infoName;

    ReplicaState(String infoName) {
        this.infoName = infoName;
    }

    /// {@return the state's name in INFO replication}
    public String infoName() {
        return infoName;
    }
}
