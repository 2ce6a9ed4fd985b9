// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where nodes run, and which faults the network between them can have.
///
/// Everything that an environment creates is listed in its [RunDirectory]. [#close]
/// removes it, or a watchdog process does if this JVM dies first.
public interface Target extends AutoCloseable {
    /// {@return its name for reports: `process` or `netns`}
    String name();

    /// {@return the faults it can inject}
    Set<Capability> faults();

    /// Creates a node, not yet started.
    ///
    /// @param name unique within the run
    ChaosNode createNode(String name, ServerUnderTest server, ClusterSettings settings);

    /// {@return the nodes created so far}
    List<ChaosNode> nodes();

    /// {@return the local address that clients of `group` bind to, created on first use; null when the environment
    /// cannot tell clients apart}
    @Nullable InetAddress clientAddress(String group);

    /// Cuts exactly these links and restores all others. An empty set heals everything.
    /// Idempotent; returns when the rules are in place.
    void cut(Set<Link> links);

    /// Stops every node and removes everything.
    @Override
    void close();
}
