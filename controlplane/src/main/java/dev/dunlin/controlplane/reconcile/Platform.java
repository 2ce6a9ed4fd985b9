// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What starts and stops the nodes' processes, such as Kubernetes.
///
/// Thread: that of the [Reconciler]; calls block, with a time limit.
public interface Platform extends AutoCloseable {
    /// There is no platform: people start and stop the nodes.
    Platform NONE =
            new Platform() {
                @Override
                public Facts observe(Layout layout) {
                    return Facts.NONE;
                }

                @Override
                public void restart(HostPort place) {
                    throw new IllegalStateException("nothing is outdated here");
                }

                @Override
                public void drop(Surplus surplus) {
                    throw new IllegalStateException("nothing is left over here");
                }

                @Override
                public void report(Notice notice) {}

                @Override
                public void close() {}
            };

    /// Processes of a shard that still run though they are not in the layout.
    ///
    /// @param hosts the names that their nodes announce
    /// @param staying how many processes the shard keeps; 0 if the whole shard goes
    record Surplus(int shard, Set<String> hosts, int staying) {
        /// Copies the set.
        public Surplus {
            hosts = Set.copyOf(hosts);
        }
    }

    /// What the platform says about the processes.
    ///
    /// @param outdated places whose process has to be restarted to get its new settings or program
    /// @param provisional places that are removed again if the change that has added them fails, so no node may join there yet
    /// @param unsettled what is being started or stopped just now, as text; empty when nothing is
    /// @param surplus the next processes to be ended once their nodes have left the cluster
    /// @param warnings what people should know, such as a shard without processes
    record Facts(
            Set<HostPort> outdated,
            Set<HostPort> provisional,
            String unsettled,
            Optional<Surplus> surplus,
            List<String> warnings) {
        static final Facts NONE = new Facts(Set.of(), Set.of(), "", Optional.empty(), List.of());

        /// Copies the sets and the list.
        public Facts {
            outdated = Set.copyOf(outdated);
            provisional = Set.copyOf(provisional);
            warnings = List.copyOf(warnings);
        }
    }

    /// Something that people who watch the platform should read.
    ///
    /// @param reason one word in camel case, for filters
    record Notice(boolean warning, String reason, String text) {}

    /// The platform does not allow a change at the moment, but will without anybody's help.
    final class NotNow extends IOException {
        /// Takes the reason, as people should read it.
        public NotNow(String why) {
            super(why);
        }
    }

    Facts observe(Layout layout) throws IOException;

    /// Ends the process at this place; the platform starts it again with the current settings.
    ///
    /// @throws NotNow while another process of the shard is being disrupted
    void restart(HostPort place) throws IOException;

    /// Ends these processes for good. The platform's own rules decide whether their data is
    /// kept.
    void drop(Surplus surplus) throws IOException;

    void report(Notice notice) throws IOException;

    @Override
    void close();
}
