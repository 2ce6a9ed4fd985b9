// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.v1.Endpoints;
import java.util.Map;
import java.util.Optional;

/// Lists the addresses for applications without a cluster client.
final class EndpointsMapper {
    private EndpointsMapper() {}

    /// {@return nothing unless the cluster has one shard, and a node has a primary port}
    static Optional<Endpoints> of(ClusterSnapshot snapshot) {
        var endpoints = Endpoints.newBuilder();
        for (HostPort node : snapshot.answering(_ -> true)) {
            Map<String, String> settings = snapshot.answered(node).orElseThrow().settings();
            address(node, settings, "primary-port")
                    .ifPresent(address -> endpoints.addUrls("redis://" + address));
            address(node, settings, "tls-primary-port")
                    .ifPresent(address -> endpoints.addUrls("rediss://" + address));
            address(node, settings, "sentinel-port")
                    .or(() -> address(node, settings, "tls-sentinel-port"))
                    .ifPresent(address ->
                            endpoints
                                    .addSentinels(address)
                                    .setSentinelPrimaryName(
                                            settings.getOrDefault("sentinel-primary-name", "")));
        }
        return new Voting(snapshot).owners().size() == 1 && endpoints.getUrlsCount() > 0
                ? Optional.of(endpoints.build())
                : Optional.empty();
    }

    private static Optional<String> address(
            HostPort node, Map<String, String> settings, String directive) {
        String host = node.host().contains(":") ? "[" + node.host() + "]" : node.host();
        long port = Info.number(settings, directive, 0);
        return port == 0 ? Optional.empty() : Optional.of(host + ":" + port);
    }
}
