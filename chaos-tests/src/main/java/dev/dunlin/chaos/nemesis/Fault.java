// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.Link;
import java.util.Set;

/// A fault that the harness injects into a cluster.
public sealed interface Fault {
    /// SIGKILL; healed by starting the node again. Peers get a reset: the process dies, not its host.
    record Kill(String node) implements Fault {}

    /// SIGSTOP; healed by SIGCONT. Its sockets stay open and its kernel keeps accepting bytes.
    record Pause(String node) implements Fault {}

    /// Starts a dead node again with the files it left; nothing to heal.
    record Restart(String node) implements Fault {}

    /// Drops packets on these links; healed by dropping none.
    ///
    /// @param label name of the cut in reports, usually that of the node that is cut off
    record Cut(String label, Set<Link> links) implements Fault {}

    /// {@return its name in the history: `kill`, `pause`, `restart`, `cut`}
    default String word() {
        return switch (this) {
            case Kill _ -> "kill";
            case Pause _ -> "pause";
            case Restart _ -> "restart";
            case Cut _ -> "cut";
        };
    }

    /// {@return the node that it hits, or the label of a cut}
    default String target() {
        return switch (this) {
            case Kill(String node) -> node;
            case Pause(String node) -> node;
            case Restart(String node) -> node;
            case Cut(String label, _) -> label;
        };
    }

    /// {@return what an environment must be able to do for it}
    default Capability kind() {
        return switch (this) {
            case Kill _ -> Capability.KILL;
            case Pause _ -> Capability.PAUSE;
            case Restart _ -> Capability.RESTART;
            case Cut _ -> Capability.PARTITION;
        };
    }
}
