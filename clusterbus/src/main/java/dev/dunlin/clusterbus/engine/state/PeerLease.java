// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

/// What one node has confirmed of our `WriteLease`.
public final class PeerLease {
    /// Send time of the newest ping whose answer confirmed our lease.
    public long confirmedSentMs;

    /// Send time of the newest ping that it answered without saying that we have failed.
    public long answeredSentMs;
}
