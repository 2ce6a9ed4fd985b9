// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.Login;
import java.util.List;
import java.util.Map;

/// How nodes, clients and tools log in at a cluster with TLS. Thread: any.
public interface ClusterAccess {
    /// {@return what each node needs, except for its ports}
    Map<String, String> directives();

    /// {@return the present login of probes}
    Login admin();

    /// {@return the present login of workloads}
    Login client();

    /// {@return the options with which clusterctl and the control plane reach the nodes}
    List<String> toolOptions();
}
