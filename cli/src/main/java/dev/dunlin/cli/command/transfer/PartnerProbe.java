// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.standby.PairStatus;
import dev.dunlin.backup.standby.PairWarnings;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.ContextStore;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.remedy.Remedies;
import dev.dunlin.cli.remedy.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks a cluster's partner that the command line does not name. A failure is only a note.
///
/// A command with a context uses the context that has the partner's id. Otherwise the addresses that the pair has
/// recorded are tried without a login, because no secret may go to an address that a node has named.
///
/// Thread: the command's.
public final class PartnerProbe {
    /// @param remedies they complete the advice for both clusters
    public record Answer(PairStatus status, Servers servers, Remedies remedies) {}

    private static final NodeLogin NO_LOGIN = new NodeLogin("", "", null, null);

    /// Each one that does not answer takes 15 s.
    private static final int SEARCHED_CONTEXTS_MAX = 4;

    private PartnerProbe() {}

    /// {@return empty without a known partner, or if that cannot be asked}
    public static Optional<Answer> ask(Session session, PairStatus own, DataRun run) {
        if (own.partnerId().isEmpty()) {
            return own.waiting() != null && session.context().isPresent()
                    ? search(session, own.clusterId(), run)
                    : Optional.empty();
        }
        Optional<Context> context =
                session.context().flatMap(_ -> contextOf(session, own.partnerId(), run));
        List<String> seeds = own.partnerSeeds();
        if (context.isEmpty() && (seeds.isEmpty() || hasLogin(session))) {
            run.progress()
                    .note(
                            "note: the other cluster was not asked; name it with --from-context, or with --from and its login");
            return Optional.empty();
        }
        try {
            Servers servers =
                    context.isPresent()
                            ? servers(session, context.get(), run)
                            : servers(seeds, NO_LOGIN.onlyFor(own.partnerId()), run);
            PairStatus status = PairStatus.read(servers);
            // A recorded address may lead elsewhere by now, and this one has shown the id.
            Map<String, String> route =
                    context.isPresent()
                            ? Map.of("--context", context.get().name())
                            : Map.of("--seed", status.shards().getFirst().address());
            return Optional.of(
                    new Answer(
                            status,
                            servers,
                            session.terminal().remedies().withPartner(new Route(route, true))));
        } catch (IOException e) {
            run.progress().note("warning: the other cluster does not answer: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// A cluster that has lost its role has forgotten its partner, but the partner still names it.
    private static Optional<Answer> search(Session session, String ownId, DataRun run) {
        List<Context> others =
                contexts(session, run).filter(each -> !each.clusterId().equals(ownId)).toList();
        if (ownId.isEmpty() || others.size() > SEARCHED_CONTEXTS_MAX) {
            return Optional.empty();
        }
        for (Context context : others) {
            try {
                Servers servers = servers(session, context, run);
                PairStatus status = PairStatus.read(servers);
                if (status.partnerId().equals(ownId)) {
                    var route = new Route(Map.of("--context", context.name()), true);
                    return Optional.of(
                            new Answer(
                                    status,
                                    servers,
                                    session.terminal().remedies().withPartner(route)));
                }
            } catch (IOException e) {
                run.progress()
                        .note(
                                "note: the context "
                                        + context.name()
                                        + " may be the partner, and does not answer: "
                                        + e.getMessage());
            }
        }
        return Optional.empty();
    }

    /// {@return whether the partner has answered, and both clusters are active} It is for `check`, which has no nodes' login of its own.
    ///
    /// @param seeds those of the command line; null without any
    /// @param overdue whether the standby's report is; otherwise the partner is asked only if no follower runs
    public static boolean findsBothActive(
            Session session, @Nullable String seeds, boolean overdue, DataRun run) {
        Optional<Context> context = session.context();
        if (context.isPresent()
                ? !context.get().options().containsKey("--seed")
                : seeds == null || hasLogin(session)) {
            return false;
        }
        try {
            List<String> addresses =
                    DataOptions.addresses(
                            context.map(known -> known.options().get("--seed"))
                                    .orElse(String.valueOf(seeds)));
            Servers servers =
                    context.isPresent()
                            ? servers(session, context.get(), run)
                            : servers(addresses, NO_LOGIN, run);
            if (!overdue && !PairWarnings.lacksFollower(servers, addresses)) {
                return false;
            }
            PairStatus own = PairStatus.read(servers);
            return ask(session, own, run)
                    .filter(other ->
                            !PairWarnings.ofRoles(own.pairing(), other.status().pairing())
                                    .isEmpty())
                    .isPresent();
        } catch (IOException e) {
            run.progress().note("note: the other cluster was not asked: " + e.getMessage());
            return false;
        }
    }

    private static boolean hasLogin(Session session) {
        Map<String, String> options =
                session.context()
                        .map(Context::options)
                        .orElse(session.terminal().remedies().own().options());
        return !Collections.disjoint(options.keySet(), Route.NODE_LOGIN);
    }

    private static Optional<Context> contextOf(Session session, String clusterId, DataRun run) {
        return contexts(session, run)
                .filter(each -> each.clusterId().equals(clusterId))
                .findFirst();
    }

    /// {@return those that name nodes}
    private static Stream<Context> contexts(Session session, DataRun run) {
        var store = new ContextStore(session.environment());
        return store.names().stream()
                .flatMap(name -> {
                    try {
                        return Stream.of(store.load(name));
                    } catch (CliException e) {
                        run.progress().note("warning: " + e.getMessage());
                        return Stream.empty();
                    }
                })
                .filter(context -> context.options().containsKey("--seed"));
    }

    private static Servers servers(Session session, Context context, DataRun run)
            throws IOException {
        Map<String, String> options = context.options();
        Path ca = path(options.get("--node-tls-ca"));
        List<String> seeds = DataOptions.addresses(options.getOrDefault("--seed", ""));
        Servers servers =
                servers(
                        seeds,
                        new NodeLogin(
                                options.getOrDefault("--user", ""),
                                "",
                                path(options.get("--password-file")),
                                ca == null
                                        ? null
                                        : new TlsFiles(
                                                path(options.get("--node-tls-cert")),
                                                path(options.get("--node-tls-key")),
                                                "",
                                                ca,
                                                null),
                                context.clusterId()),
                        run);
        servers.discovery().use(session.leads(seeds, Optional.of(context)));
        return servers;
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }

    private static Servers servers(List<String> seeds, NodeLogin login, DataRun run)
            throws IOException {
        return run.open().add(new Servers(seeds, login, Duration.ZERO));
    }
}
