// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.ForcedFailover;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;

/// Promotes a replica even if it has no complete data set. Only for a plan that has accepted the loss of its primary's data.
final class LastResortFailover {
    private LastResortFailover() {}

    /// The consent follows a refusal, because Redis and Valkey neither need nor know that option.
    static void send(NodeClient client, HostPort replica, NodeClient.FailoverMode mode)
            throws NodeException {
        try {
            client.failover(replica, mode);
        } catch (NodeException e) {
            if (!e.shows(NodeException.Fact.NO_DATA_SET)) {
                throw e;
            }
            client.ask(replica, "CLUSTER", "FAILOVER", mode.name(), ForcedFailover.ACCEPT_LOSS);
        }
    }
}
