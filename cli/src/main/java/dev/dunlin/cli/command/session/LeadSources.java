// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import dev.dunlin.base.discovery.Leads;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.options.CredentialOptions;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Says where a command may look for its cluster if no seed leads there (ADR 116).
///
/// Thread: any.
final class LeadSources {
    /// A control plane needs a few seconds for its answer if a node hangs.
    private static final long CONTROL_PLANE_SECONDS = 10;

    private static final int NOTES_MAX = 100;

    private final Environment environment;
    private final Terminal terminal;
    private final boolean writesKeys;
    private final boolean usesControlPlane;

    /// A follower searches again and again while its cluster is down.
    private final Set<String> noted = ConcurrentHashMap.newKeySet();

    private volatile @Nullable String memberInUse;

    /// @param usesControlPlane false after `--no-control-plane`
    LeadSources(
            Environment environment,
            Terminal terminal,
            boolean writesKeys,
            boolean usesControlPlane) {
        this.environment = environment;
        this.terminal = terminal;
        this.writesKeys = writesKeys;
        this.usesControlPlane = usesControlPlane;
    }

    /// @param context the one that the seeds are from; null if they were typed
    Leads of(List<String> seeds, @Nullable Context context) {
        Path ofSeed = environment.seedDirectory(seeds.getFirst());
        if (context != null && !context.clusterId().isEmpty()) {
            return new Leads(
                    context.clusterId(),
                    List.of(environment.memberDirectory(context.clusterId()), ofSeed),
                    () -> membersAtControlPlane(context),
                    listener(context));
        }
        // The machine may belong to another cluster by now, which is then the one that is meant.
        return writesKeys
                ? Leads.NONE
                : new Leads("", List.of(ofSeed), List::of, listener(context));
    }

    /// {@return the member that has taken the place of the seeds} Advice names it, because a command that writes keys would not find it.
    Optional<String> memberInUse() {
        return Optional.ofNullable(memberInUse);
    }

    /// Keeps the members in a status of the context's cluster, for the day when both the seeds and the control plane are gone.
    void remember(Context context, ClusterStatus status) {
        String seeds = context.options().get("--seed");
        if (seeds != null) {
            of(List.of(seeds.split(",", -1)), context)
                    .remember(
                            status.getCluster().getId(),
                            status.getCluster().getName(),
                            members(status));
        }
    }

    private List<String> membersAtControlPlane(Context context) {
        Map<String, String> options = context.options();
        String server = options.get("--server");
        if (server == null || !usesControlPlane) {
            return List.of();
        }
        try (var connection =
                Connection.toServer(
                        server,
                        CredentialOptions.of(options).credentials(environment.without(".*")))) {
            ClusterStatus status =
                    connection.call(c ->
                            c.cluster()
                                    .withDeadlineAfter(CONTROL_PLANE_SECONDS, TimeUnit.SECONDS)
                                    .getStatus(GetStatusRequest.getDefaultInstance()));
            // The nodes of another cluster must not get the login.
            return status.getCluster().getId().equals(context.clusterId())
                    ? members(status)
                    : List.of();
        } catch (CliException e) {
            noteOnce(
                    "note: the context's control plane cannot name the members: " + e.getMessage());
            return List.of();
        }
    }

    private static List<String> members(ClusterStatus status) {
        return status.getNodesList().stream().map(Words::address).toList();
    }

    private Leads.Listener listener(@Nullable Context context) {
        return new Leads.Listener() {
            @Override
            public void onSeedsReplaced(String member) {
                memberInUse = member;
                noteOnce(
                        "note: no seed leads to the cluster, so its member "
                                + member
                                + " is used; if the seeds are gone for good, update "
                                + (context == null
                                        ? "--seed"
                                        : "them in the context " + context.name()));
            }

            @Override
            public void onSplit(String used, String other) {
                noteOnce(
                        "warning: "
                                + used
                                + " and "
                                + other
                                + " run as separate clusters with the same id, and "
                                + used
                                + " is used. One of them was probably replaced and has started again: compare them with --seed, stop the outdated nodes, and update the context's seeds");
            }

            @Override
            public void onUnconfirmed(String used, Path directory) {
                noteOnce(
                        "warning: "
                                + used
                                + " is used, but it is alone after a recovery, and is not one of the members that were last seen. Check that it is not a machine that was replaced; if it is the right one, delete "
                                + directory);
            }

            @Override
            public void onFileFailure(Path directory, IOException failure) {
                // A container with typed seeds often has no writable home, and needs none.
                if (context != null) {
                    noteOnce(
                            "note: cannot remember the members in "
                                    + directory
                                    + " ("
                                    + failure
                                    + "); set XDG_STATE_HOME to a writable directory");
                }
            }
        };
    }

    private void noteOnce(String line) {
        // The texts differ only in addresses and reasons, of which a few are enough.
        if (noted.size() < NOTES_MAX && noted.add(line)) {
            terminal.note(line);
        }
    }
}
