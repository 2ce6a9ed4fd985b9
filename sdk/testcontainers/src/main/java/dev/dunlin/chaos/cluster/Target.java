// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where nodes run, and which faults they can have.
///
/// [#close] removes everything that a target has created. A watchdog process does so if this JVM dies first.
public interface Target extends AutoCloseable {
    /// {@return one of the names in [Targets]}
    String name();

    /// {@return what it can do on this machine}
    Set<Capability> capabilities();

    /// Creates a node, not yet started.
    ///
    /// @param name unique within the run
    ChaosNode createNode(String name, ServerUnderTest server, ClusterSettings settings);

    /// {@return the nodes created so far}
    List<ChaosNode> nodes();

    /// {@return the local address that clients of `group` bind to, created on first use; null when the target
    /// cannot tell clients apart}
    @Nullable InetAddress clientAddress(String group);

    /// {@return the network between nodes and clients}
    Network network();

    /// {@return a directory that is removed with the target}
    Path scratchDir();

    /// Starts a background program that ends with the run, even if this JVM dies. Its output is appended to `log`.
    Tool startTool(Path log, List<String> command);

    /// Stops every node and removes everything.
    @Override
    void close();
}
