// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What a command knows about its cluster besides the seeds. A search must not depend on these files, so failures are only reported.
///
/// Thread: any.
public final class Leads {
    /// Only the seeds count.
    public static final Leads NONE = new Leads("", List.of(), List::of, new Listener() {});

    /// Hears what the user should know.
    public interface Listener {
        /// No seed has led to the cluster, but this member has.
        default void onSeedsReplaced(String member) {}

        /// See [Choice.Split].
        default void onSplit(String used, String other) {}

        /// See [Choice.Unconfirmed].
        ///
        /// @param directory where the members of the last run are remembered
        default void onUnconfirmed(String used, Path directory) {}

        default void onFileFailure(Path directory, IOException failure) {}
    }

    private final String clusterId;
    private final List<MemberFiles> files;
    private final Supplier<List<String>> controlPlane;
    private final Listener listener;

    /// @param clusterId of the only cluster that is wanted; empty if the seeds decide
    /// @param directories with [MemberFiles]; the first one is kept up to date
    /// @param controlPlane returns the members that a control plane knows
    public Leads(
            String clusterId,
            List<Path> directories,
            Supplier<List<String>> controlPlane,
            Listener listener) {
        this.clusterId = clusterId;
        this.files = directories.stream().map(MemberFiles::new).toList();
        this.controlPlane = controlPlane;
        this.listener = listener;
    }

    /// {@return empty if the seeds decide which cluster is meant}
    public String clusterId() {
        return clusterId;
    }

    public boolean mayReplaceSeeds() {
        return !files.isEmpty();
    }

    /// {@return the control plane's members, and then those of earlier runs} It blocks.
    public KnownCluster recall() {
        var addresses = new ArrayList<>(parse(controlPlane.get()));
        String id = clusterId;
        for (MemberFiles each : files) {
            try {
                String stored = each.identity().map(ClusterIdentity::id).orElse("");
                id = id.isEmpty() ? stored : id;
                if (!id.isEmpty() && id.equals(stored)) {
                    addresses.addAll(each.addresses());
                }
            } catch (IOException e) {
                listener.onFileFailure(each.directory(), e);
            }
        }
        return new KnownCluster(id, Set.of(), addresses);
    }

    /// Ends a search. {@return the node to use} Its members replace the remembered ones only if there is no doubt about it.
    ///
    /// @param recalled whether the search has needed [#recall]
    public Candidate conclude(
            SearchRules rules, Candidate found, List<HostPort> seeds, boolean recalled) {
        if (!found.isCurrent() || found.standing() == Candidate.Standing.SINGLE_SERVER) {
            return found;
        }
        Choice choice =
                clusterId.isEmpty() || !clusterId.equals(found.clusterId()) || files.isEmpty()
                        ? new Choice.Clear(found)
                        : rules.compare(found, seeds, lastMembers());
        switch (choice) {
            case Choice.Split(Candidate used, Candidate other) ->
                    listener.onSplit(used.address().toString(), other.address().toString());
            case Choice.Unconfirmed _ ->
                    listener.onUnconfirmed(
                            found.address().toString(), files.getFirst().directory());
            case Choice.Clear _ -> {
                if (recalled && !rules.isOfSeed(found, seeds)) {
                    listener.onSeedsReplaced(found.address().toString());
                }
                if (found.identity() != null && !found.isolated()) {
                    save(found.identity(), found.view().members());
                }
            }
        }
        return choice.used();
    }

    private List<HostPort> lastMembers() {
        MemberFiles own = files.getFirst();
        try {
            return own.addresses();
        } catch (IOException e) {
            listener.onFileFailure(own.directory(), e);
            return List.of();
        }
    }

    /// Keeps the members that a control plane has listed.
    public void remember(String id, String name, List<String> members) {
        ClusterIdentity.parse(id, name)
                .ifPresent(identity -> save(identity, parse(members).stream().sorted().toList()));
    }

    private void save(ClusterIdentity identity, List<HostPort> members) {
        if (files.isEmpty() || !(clusterId.isEmpty() || clusterId.equals(identity.id()))) {
            return;
        }
        MemberFiles own = files.getFirst();
        try {
            if (!own.addresses().equals(members)) {
                own.saveAddresses(members);
            }
            if (!own.identity().equals(Optional.of(identity))) {
                own.saveIdentity(identity);
            }
        } catch (IOException e) {
            listener.onFileFailure(own.directory(), e);
        }
    }

    private static List<HostPort> parse(List<String> addresses) {
        return addresses.stream().flatMap(text -> Stream.ofNullable(HostPort.parse(text))).toList();
    }
}
