// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.PartnerProbe;
import dev.dunlin.cli.command.view.ChecklistView;
import dev.dunlin.cli.command.view.DurabilityView;
import dev.dunlin.cli.command.view.InventoryView;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Health;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ChecklistItem;
import dev.dunlin.controlplane.v1.DataCopy;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.GetChecklistRequest;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.PlaceLoss;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.controlplane.v1.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `clusterctl check`.
@Command(
        name = "check",
        aliases = "doctor",
        description = "Check every node, and report each problem with its fix.",
        footer = {
            "",
            "Exit status: 0 when healthy, 5 when something was found that --fail-on names.",
            "With --production: 0 if every item passes or is skipped, else 5. An item that",
            "could not be checked is UNKNOWN, and does not pass. In a remedy, replace words",
            "such as FILE and PLACE.",
            "",
            "The nodes' user needs +info +cluster|nodes +cluster|info. To compare the",
            "configuration, and for --production, it also needs:",
            "  +config|get +acl|list +function|list +storedconfig|get +storedconfig|check",
            "  +storedconfig|probe",
            "With a control plane, it needs the role viewer.",
            "",
            "With --production and -o json, .status.ready is the verdict, and .status.items",
            "lists the result and the findings of each item.",
            "",
            "docs/reference/findings.md explains each finding. During an outage, start at",
            "docs/runbooks/README.md.",
            "",
            "Examples:",
            "  clusterctl check                     errors and missing copies make it fail",
            "  clusterctl check --fail-on warn      warnings as well, for CI",
            "  clusterctl check --copies            where the data is, and how old",
            "  clusterctl check --production        is the cluster ready for production?",
            "  clusterctl check --production --skip persistence,backups,rehearsal",
            "                                       the same for a cache",
            "  clusterctl check -o json"
        })
final class CheckCommand implements Callable<Integer> {
    /// A follower tells the source every 5 s how far the standby is. One that was killed reports no exit.
    private static final long STANDBY_SILENCE_MS_MAX = 15_000;

    private final Session session;

    /// What makes the exit status 5: any warning; a node or replica that is missing, or open slots;
    /// only errors.
    enum FailOn {
        WARN,
        DEGRADED,
        ERROR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--fail-on",
            paramLabel = "SEVERITY",
            defaultValue = "degraded",
            description =
                    "warn, degraded (a node or replica is missing, or worse) or error. Default:"
                            + " ${DEFAULT-VALUE}.")
    FailOn failOn = FailOn.DEGRADED;

    @Option(
            names = "--copies",
            description =
                    "List all copies of each shard, also while the cluster serves: nodes, data that was set aside, backups, the archive and the standby.")
    boolean copies;

    @Option(
            names = "--production",
            description =
                    "Run the production checklist: health, authentication, debug, tls, bus, certificates,"
                            + " restart, persistence, memory, failover, placement, backups and rehearsal. It changes nothing.")
    boolean production;

    @Option(
            names = "--skip",
            paramLabel = "ITEM",
            split = ",",
            description =
                    "With --production: items that need not pass, because you accept their risk.")
    List<String> skip = new ArrayList<>();

    @Spec @Nullable CommandSpec spec;

    @Mixin CommonOptions common = new CommonOptions();

    CheckCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (production) {
            return checklist(Objects.requireNonNull(spec).commandLine().getParseResult());
        }
        if (!skip.isEmpty()) {
            throw CliException.usage(
                    "--skip needs --production", clusterctl("check --production --skip ITEM"));
        }
        return health();
    }

    private int checklist(CommandLine.ParseResult typed) {
        if (copies || typed.hasMatchedOption("--fail-on")) {
            throw CliException.usage(
                    "--production takes neither --fail-on nor --copies",
                    clusterctl("check --production --skip ITEM"));
        }
        try (Connection connection = session.connect(common)) {
            var result =
                    connection.call(c ->
                            c.longChecks().getChecklist(GetChecklistRequest.getDefaultInstance()));
            List<String> names =
                    result.getItemsList().stream().map(ChecklistItem::getName).toList();
            if (!names.containsAll(skip)) {
                throw CliException.usage(
                        "--skip takes only these items: " + String.join(", ", names),
                        clusterctl("check --help"));
            }
            var view = new ChecklistView(result.getItemsList(), skip);
            session.print(common.output, view.text(session.terminal()), view.document());
            return (view.isReady() ? ExitCode.OK : ExitCode.FINDINGS).status();
        }
    }

    private int health() {
        try (Connection connection = session.connect(common)) {
            var result =
                    withPartner(
                            connection.call(
                                    c -> c.checks().run(RunCheckRequest.getDefaultInstance())));
            var text =
                    new StringBuilder(
                            StatusView.findings(session.terminal(), result.getFindingsList()));
            text.append(text.isEmpty() ? "" : "\n").append(places(result.getPlacesList()));
            if (copies || concernsCopies(result)) {
                text.append(InventoryView.render(result.getInventoryList())).append('\n');
            }
            if (result.hasDurability()) {
                var nodes =
                        connection.call(c -> c.nodes().list(ListNodesRequest.getDefaultInstance()));
                text.append(DurabilityView.render(result.getDurability(), nodes.getNodesList()))
                        .append('\n');
            }
            long failed =
                    result.getFindingsList().stream()
                            .map(finding -> finding.getId())
                            .distinct()
                            .count();

            // A note never makes the command fail, so a cache's scripts go on after a crash.
            List<Finding> alarms =
                    result.getFindingsList().stream()
                            .filter(finding ->
                                    finding.getSeverity() == Severity.SEVERITY_ERROR
                                            || finding.getSeverity() == Severity.SEVERITY_WARN)
                            .toList();
            boolean unhealthy =
                    switch (failOn) {
                        case WARN -> !alarms.isEmpty();
                        case DEGRADED -> Health.of(alarms) != Health.HEALTHY;
                        case ERROR -> Health.of(alarms) == Health.UNHEALTHY;
                    };
            text.append(
                            unhealthy
                                    ? "FAILED "
                                            + failed
                                            + " of "
                                            + result.getChecksRun()
                                            + " checks found something; the cluster is "
                                            + Health.of(result.getFindingsList()).text()
                                    : passed(result, failed))
                    .append('\n');
            session.print(common.output, text.toString(), Document.ofFindings(result, !unhealthy));
            return (unhealthy ? ExitCode.FINDINGS : ExitCode.OK).status();
        }
    }

    /// Some warnings are about the only copy of writes, so the last line says OK only without any, and without lost data.
    private static String passed(RunCheckResponse result, long failed) {
        List<String> warnings =
                result.getFindingsList().stream()
                        .filter(finding -> finding.getSeverity() == Severity.SEVERITY_WARN)
                        .map(Finding::getId)
                        .distinct()
                        .toList();
        String clean =
                (result.getChecksRun() - failed)
                        + " of "
                        + result.getChecksRun()
                        + " checks found nothing";
        Optional<String> loss =
                Health.loss(result.getFindingsList()).map(text -> "data was lost: " + text);
        return warnings.isEmpty()
                ? loss.map(text -> "WARN   " + clean + ", but " + text).orElse("OK     " + clean)
                : "WARN   "
                        + clean
                        + ", but see "
                        + String.join(", ", warnings)
                        + " above; --fail-on warn fails on any warning"
                        + loss.map(text -> "; " + text).orElse("");
    }

    /// Without a follower that reaches both clusters, no node knows whether the partner is active too.
    private RunCheckResponse withPartner(RunCheckResponse result) {
        List<String> found = result.getFindingsList().stream().map(Finding::getId).toList();
        List<DataCopy> standbys =
                result.getInventoryList().stream()
                        .filter(copy -> copy.getKind().equals("standby"))
                        .toList();
        boolean overdue =
                found.contains("STANDBY_MISSING")
                        || standbys.stream()
                                .anyMatch(copy -> copy.getAgeMs() > STANDBY_SILENCE_MS_MAX);
        if ((!overdue && standbys.isEmpty())
                || found.contains("BOTH_ACTIVE")
                || !new DataRun(session.terminal())
                        .query(run ->
                                PartnerProbe.findsBothActive(session, common.seed, overdue, run))) {
            return result;
        }
        List<String> remedy = session.terminal().remedies().words(clusterctl("standby status"));
        return result.toBuilder()
                .addFindings(
                        0,
                        Finding.newBuilder()
                                .setId("BOTH_ACTIVE")
                                .setSeverity(Severity.SEVERITY_ERROR)
                                .setObject("pair")
                                .setEvidence(
                                        "both clusters accept writes: the partner says that it is active too")
                                .setRemedy(ShellWords.line(remedy))
                                .addAllRemedyArguments(remedy)
                                .setNote("that prints the next steps"))
                .build();
    }

    /// {@return whether the operator has to choose among copies}
    private static boolean concernsCopies(RunCheckResponse result) {
        return result.getFindingsList().stream()
                        .anyMatch(finding -> finding.getRemedyArgumentsList().contains("recover"))
                || result.getInventoryList().stream()
                        .anyMatch(
                                copy -> List.of("set-aside", "lost-node").contains(copy.getKind()));
    }

    /// A finding says it if all nodes share one machine.
    private static String places(List<PlaceLoss> places) {
        var table = new Table("IF THIS IS LOST", "NODES", "THE CLUSTER");
        for (PlaceLoss place : places) {
            String survives =
                    place.getStopsAfterFailover()
                            ? "survives, but may not after a failover"
                            : "survives";
            table.row(
                    Words.printable(place.getKind() + " " + place.getName()),
                    place.getNodesCount(),
                    place.getStops().isEmpty() ? survives : "stops: " + place.getStops());
        }
        return places.stream().filter(place -> place.getKind().equals("machine")).count() < 2
                ? ""
                : table.render() + "\n";
    }
}
