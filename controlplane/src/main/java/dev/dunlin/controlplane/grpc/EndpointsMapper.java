// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.v1.Endpoints;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists the addresses for applications without a cluster client.
final class EndpointsMapper {
    private EndpointsMapper() {}

    /// {@return nothing unless the cluster has one shard, and a node has a primary port}
    static Optional<Endpoints> of(ClusterSnapshot snapshot) {
        var endpoints = Endpoints.newBuilder();
        for (HostPort node : snapshot.answering(_ -> true)) {
            Map<String, String> settings = snapshot.answered(node).orElseThrow().settings();
            endpoints.addAllUrls(urls(node, settings, "primary"));
            endpoints.addAllReplicaUrls(urls(node, settings, "replica"));
            address(node, settings, "sentinel", false)
                    .or(() -> address(node, settings, "sentinel", true))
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

    private static List<String> urls(HostPort node, Map<String, String> settings, String use) {
        return Stream.of(
                        address(node, settings, use, false).map(address -> "redis://" + address),
                        address(node, settings, use, true).map(address -> "rediss://" + address))
                .flatMap(Optional::stream)
                .toList();
    }

    /// @param use the first word of the port's directives
    private static Optional<String> address(
            HostPort node, Map<String, String> settings, String use, boolean tls) {
        String kind = tls ? "tls-" : "";
        long port = Info.number(settings, kind + use + "-port", 0);
        long announced = Info.number(settings, use + "-announce-" + kind + "port", 0);
        return port == 0
                ? Optional.empty()
                : Optional.of(HostPort.text(node.host(), announced == 0 ? port : announced));
    }
}
