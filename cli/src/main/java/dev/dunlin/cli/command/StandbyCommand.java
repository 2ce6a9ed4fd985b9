// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.service.FollowerService;
import dev.dunlin.backup.standby.PairStatus;
import dev.dunlin.backup.standby.PairWarnings;
import dev.dunlin.backup.standby.Promotion;
import dev.dunlin.backup.standby.Rejoin;
import dev.dunlin.backup.standby.StandbyFollower;
import dev.dunlin.backup.standby.Switchover;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.options.EncryptionOptions;
import dev.dunlin.cli.command.options.ServiceOptions;
import dev.dunlin.cli.command.options.StoreOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.command.transfer.PartnerOptions;
import dev.dunlin.cli.command.transfer.PartnerProbe;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import dev.dunlin.cli.data.StandbyResults;
import dev.dunlin.cli.output.Words;
import dev.dunlin.cli.remedy.Remedies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl standby`.
@Command(
        name = "standby",
        description = {
            "Keep a second cluster in another region, and switch to it.",
            "Each verb acts on this cluster: the local one, or that of --seed. --from names the other.",
            "",
            "follow      Make this cluster the standby, and keep it in sync until stopped.",
            "status      Show the role, and the lag of each shard.",
            "switchover  Make this cluster active, and the other its standby. Loses nothing.",
            "promote     Make this cluster active without the other. Loses the last writes.",
            "rejoin      Save an old or rebuilt cluster, and make it the standby.",
            "activate    Let a new cluster accept writes before the other has answered.",
            "end         Make an active cluster forget its standby, or free a fenced one."
        },
        footer = {
            "",
            "--from must reach every node of the other cluster, at the address that CLUSTER",
            "NODES shows. The nodes' user needs all rights, on both clusters. The",
            "exception is the --from-user of follow, which needs only:",
            "  +ping +info +cluster|nodes +replconf +psync +changefeed|state +standby|pair",
            "  +standby|demote +wait +waitaof +acl|list +storedconfig|get",
            "",
            "Examples:",
            "  clusterctl standby follow --seed west:6379 --from east:6379",
            "  clusterctl standby status --seed west:6379",
            "  clusterctl standby switchover --seed west:6379 --from east:6379",
            "  clusterctl standby promote --seed west:6379 --accept-data-loss",
            "  clusterctl standby rejoin --seed east:6379 --from west:6379 --save backups"
        })
final class StandbyCommand implements Callable<Integer> {
    /// A follower counts no write as further ahead of its own clock.
    private static final Duration CLOCK_AHEAD_MAX = Duration.ofMinutes(1);

    private final Session session;

    /// What to do.
    enum Verb {
        follow,
        status,
        switchover,
        promote,
        rejoin,
        activate,
        end
    }

    @Parameters(index = "0", paramLabel = "VERB", description = "${COMPLETION-CANDIDATES}")
    Verb verb = Verb.status;

    @Mixin PartnerOptions partner = new PartnerOptions();

    @Option(
            names = {"-y", "--yes"},
            description =
                    "Do not ask for confirmation. It accepts no loss, so it is not enough for promote.")
    boolean yes;

    @Option(
            names = "--accept-data-loss",
            description = "For promote: give up the writes that have not arrived, without asking.")
    boolean acceptDataLoss;

    @Option(
            names = "--dry-run",
            description = "For switchover, promote and rejoin: show the plan, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--flush",
            description =
                    "For follow: replace the keys that this cluster has before it becomes a standby.")
    boolean flush;

    @Option(
            names = "--active",
            description =
                    "For follow: never make this cluster a standby. It follows only after a switchover. Use it in the region that is active at first.")
    boolean active;

    @Option(
            names = "--accept-source",
            description =
                    "For follow: copy the source even if it is another cluster, or lacks writes that the standby has now. If the option stays, it covers no later loss.")
    boolean acceptSource;

    @Option(
            names = "--accept-source-until",
            paramLabel = "TIME",
            description =
                    "For follow: the same, for slots that have no write after this time. The follower and status print it, such as 2026-03-01T10:15:00.250Z.")
    @Nullable Instant acceptSourceUntil;

    @Option(
            names = "--undo",
            description =
                    "For switchover: make the old cluster active again, after a switchover that was interrupted.")
    boolean undo;

    @Option(
            names = "--accept-incomplete",
            description = "For promote: also if slots lack keys, because their copy has not ended.")
    boolean acceptIncomplete;

    @Option(
            names = "--save",
            paramLabel = "PLACE",
            description =
                    "For rejoin: the directory or s3://BUCKET/PREFIX for the backup and the unshipped writes."
                            + " A new cluster without keys needs none.")
    @Nullable String save;

    @Option(
            names = "--replace-standby",
            description = "For rejoin: replace a standby that still follows the other cluster.")
    boolean replaceStandby;

    @Mixin StoreOptions store = new StoreOptions();

    @Mixin EncryptionOptions encryption = new EncryptionOptions();

    @Mixin ServiceOptions service = new ServiceOptions();

    @Mixin DataOptions cluster = new DataOptions();

    /// Ends a dry run after its plan.
    private static final class PlanShown extends RuntimeException {}

    StandbyCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        requireFor(
                flush || active || acceptSource,
                "--flush, --active and --accept-source",
                Verb.follow);
        requireFor(acceptSourceUntil != null, "--accept-source-until", Verb.follow);
        if (acceptSourceUntil != null
                && (acceptSourceUntil.isBefore(Instant.EPOCH)
                        || acceptSourceUntil.isAfter(Instant.now().plus(CLOCK_AHEAD_MAX)))) {
            throw CliException.usage(
                    "--accept-source-until must be a time of the past, so that it covers no later loss",
                    Advice.of(clusterctl("standby status"), " prints the time"));
        }
        requireFor(service.isGiven(), "--http-port and --http-bind", Verb.follow);
        requireFor(undo, "--undo", Verb.switchover);
        requireFor(acceptIncomplete, "--accept-incomplete", Verb.promote);
        requireFor(replaceStandby, "--replace-standby", Verb.rejoin);
        requireFor(
                save != null
                        || store.isGiven()
                        || encryption.sse != null
                        || encryption.kmsKeyId != null,
                "--save and the --s3 options",
                Verb.rejoin);
        requireFor(dryRun, "--dry-run", Verb.switchover, Verb.promote, Verb.rejoin);
        // promote, activate and end ignore --from, so that one file of options serves all verbs.
        if (undo && dryRun) {
            throw CliException.usage("--undo has no dry run", clusterctl("standby status"));
        }
        return new DataRun(session.terminal()).run(cluster.output, this::work);
    }

    private void requireFor(boolean given, String options, Verb... verbs) {
        if (given && !List.of(verbs).contains(verb)) {
            throw CliException.usage(
                    "standby " + verb + " does not take " + options, clusterctl("standby --help"));
        }
    }

    private Results.Result work(DataRun run) throws IOException {
        try {
            return switch (verb) {
                case follow -> follow(run);
                case status -> status(run);
                case switchover -> switchover(run);
                case promote -> promote(run);
                case rejoin -> rejoin(run);
                case activate -> activate(run);
                case end -> end(run);
            };
        } catch (PlanShown _) {
            return Results.line("StandbyPlan", "Nothing was changed");
        }
    }

    private Results.Result follow(DataRun run) throws IOException {
        Servers other = partner.servers(session, cluster, run);
        var options =
                new StandbyFollower.Options(
                        !active,
                        acceptSource,
                        acceptSourceUntil == null ? -1 : acceptSourceUntil.toEpochMilli(),
                        keys -> approveFlush(run, keys));
        Servers own = cluster.servers(session, run);
        String obstacle =
                flush || acceptSource || acceptSourceUntil != null
                        ? "its options let it discard keys"
                        : "";
        ServiceOptions.watch(session.environment(), session.context(), own, obstacle, run);
        ServiceOptions.watch(session.environment(), partner.context(session), other, obstacle, run);
        Path scratch = session.environment().scratch();
        run.stateNow(() -> "both clusters keep their roles and their data");
        var _ =
                service.run(
                        run,
                        FollowerService.ofStandby(own, other, run.progress()),
                        stop -> {
                            var follower =
                                    new StandbyFollower(
                                            own, other, options, scratch, run.progress());
                            stop.accept(follower::stop);
                            follower.run();
                            return true;
                        });
        return Results.line(
                "Standby",
                "Stopped following. The same command continues where this one has ended");
    }

    private void approveFlush(DataRun run, long keys) {
        if (!flush) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "this cluster has "
                            + Words.count(keys, "key")
                            + ", and a standby has only those of its source",
                    "nothing was changed",
                    "check that --from names the active cluster; --flush replaces the keys");
        }
        confirm(
                run,
                "Plan: replace "
                        + Words.count(keys, "key")
                        + " of this cluster by those of the other.",
                "--yes");
    }

    private Results.Result status(DataRun run) throws IOException {
        Servers servers = cluster.servers(session, run);
        PairStatus own = PairStatus.read(servers);
        List<Advice> warnings = new ArrayList<>(PairWarnings.read(servers, own));
        Optional<PartnerProbe.Answer> other =
                partner.isGiven() ? askGivenPartner(run) : PartnerProbe.ask(session, own, run);
        if (other.isEmpty()) {
            return StandbyResults.status(own, Optional.empty(), warnings);
        }
        PairStatus theirs = other.get().status();
        warnings.addAll(PairWarnings.ofRoles(own.pairing(), theirs.pairing()));
        Results.Result result =
                StandbyResults.status(
                        own.against(theirs, servers),
                        Optional.of(theirs.against(own, other.get().servers())),
                        warnings);
        Remedies remedies = other.get().remedies();
        return new Results.Result(
                remedies.sentence(result.table()), remedies.inDocument(result.document()));
    }

    private Optional<PartnerProbe.Answer> askGivenPartner(DataRun run) throws IOException {
        try {
            Servers servers = partner.servers(session, cluster, run);
            return Optional.of(
                    new PartnerProbe.Answer(
                            PairStatus.read(servers), servers, session.terminal().remedies()));
        } catch (BackupException e) {
            if (!e.mayPass()) {
                throw e;
            }
            run.progress().note("warning: the other cluster does not answer: " + e.getMessage());
            return Optional.empty();
        }
    }

    private Results.Result switchover(DataRun run) throws IOException {
        Servers other = partner.servers(session, cluster, run);
        Servers own = cluster.servers(session, run);
        if (undo) {
            return StandbyResults.switched(
                    Switchover.undo(own, other, run.progress(), run::stateNow));
        }
        List<Advice> warnings = new ArrayList<>();
        Consumer<Switchover.Plan> approval =
                plan -> {
                    warnings.addAll(plan.warnings());
                    String question =
                            warnings.isEmpty() ? "Continue?" : "Continue with weaker durability?";
                    Advice problems =
                            StandbyResults.warningLines(PairWarnings.read(own, plan.standby()));
                    confirm(
                            run,
                            Advice.of(StandbyResults.switchoverPlan(plan), problems),
                            "--yes",
                            question);
                };
        try {
            return StandbyResults.switched(
                    Switchover.run(own, other, approval, run.progress(), run::stateNow));
        } catch (PlanShown _) {
            return StandbyResults.switchoverPlanned(warnings);
        }
    }

    private Results.Result promote(DataRun run) throws IOException {
        List<PairStatus> before = new ArrayList<>();
        PairStatus after =
                Promotion.force(
                        cluster.servers(session, run),
                        status -> {
                            before.add(status);
                            approvePromotion(run, status);
                        },
                        run.progress(),
                        run::stateNow);
        return StandbyResults.promoted(after, before.stream().anyMatch(PairStatus::isStandby));
    }

    private void approvePromotion(DataRun run, PairStatus status) {
        if (status.incompleteSlots() > 0 && !acceptIncomplete && !dryRun) {
            run.progress().note(StandbyResults.promotionPlan(status));
            throw new CliException(
                    ExitCode.PRECONDITION,
                    Words.count(status.incompleteSlots(), "slot")
                            + " lack keys, because their copy has not ended",
                    "nothing was changed",
                    "wait if "
                            + commandName("standby follow")
                            + " is still writing them; else add --accept-incomplete, or restore a backup");
        }
        confirm(run, StandbyResults.promotionPlan(status), "--accept-data-loss");
    }

    private Results.Result rejoin(DataRun run) throws IOException {
        Servers other = partner.servers(session, cluster, run);
        Store place =
                save == null
                        ? null
                        : store.store(
                                save,
                                session.environment(),
                                run,
                                encryption.sse,
                                encryption.kmsKeyId);
        String address = place == null ? "" : place.address("");
        var options =
                new Rejoin.Options(
                        place,
                        replaceStandby,
                        plan -> confirm(run, StandbyResults.rejoinPlan(plan, address), "--yes"));
        return Rejoin.run(
                        cluster.servers(session, run),
                        other,
                        options,
                        session.environment().scratch(),
                        run.progress(),
                        run::stateNow)
                .map(StandbyResults::rejoined)
                .orElseGet(StandbyResults::rejoinedEmpty);
    }

    private Results.Result activate(DataRun run) throws IOException {
        String plan =
                "Plan: the shards without a role accept writes, and pass /active.\n"
                        + "If the other cluster is active, both accept writes until a follower reaches both.";
        Promotion.activate(
                cluster.servers(session, run), () -> confirm(run, plan, "--yes"), run.progress());
        return Results.line("Standby", "This cluster does not wait for its partner any more");
    }

    private Results.Result end(DataRun run) throws IOException {
        confirm(
                run,
                "Plan: this cluster forgets its standby, which then gets no more writes.\n"
                        + "It accepts writes from now on, even if the other cluster is active too.",
                "--yes");
        Promotion.end(cluster.servers(session, run), run.progress());
        return Results.line("Standby", "This cluster has no standby any more");
    }

    /// Shows a plan on stderr, and throws unless it is approved.
    private void confirm(DataRun run, String plan, String option) {
        confirm(run, Advice.of(plan), option, "Continue?");
    }

    private void confirm(DataRun run, Advice plan, String option, String question) {
        ClusterLabel own = cluster.label(session, run);
        run.progress().note(Advice.of("This cluster: " + own + "\n", plan));
        if (dryRun) {
            throw new PlanShown();
        }
        Terminal terminal = session.terminal();
        boolean consents = acceptDataLoss || (yes && option.equals("--yes"));
        if (!consents
                && !(terminal.interactive() && run.ask(() -> terminal.confirm(own, question)))) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    "confirmation is needed",
                    "nothing was changed",
                    "the same with " + option);
        }
    }
}
