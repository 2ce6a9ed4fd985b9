// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.compare.CompareOptions;
import dev.dunlin.backup.compare.Comparison;
import dev.dunlin.backup.compare.Outcome;
import dev.dunlin.backup.compare.Report;
import dev.dunlin.backup.load.model.Guess;
import dev.dunlin.backup.load.model.KeyFilter;
import dev.dunlin.backup.load.model.KeyPattern;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.SourceNameOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.transfer.AcceptOptions;
import dev.dunlin.cli.command.transfer.DataOptions;
import dev.dunlin.cli.command.transfer.KeyPatterns;
import dev.dunlin.cli.command.transfer.PartnerOptions;
import dev.dunlin.cli.data.ComparisonView;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl compare`.
@Command(
        name = "compare",
        description = {
            "Compare the data with its replicas, a standby, or a Redis.",
            "Without --from, each replica is compared with its primary. With --from, this cluster is"
                    + " compared with that source. It only reads, and clients may keep writing.",
            "Exits with 0 if the copies are equal, 5 if they differ, and 6 if that is undecided."
        },
        footer = {
            "",
            "If --match or --database chooses no key on either side, it exits with 4, unless",
            "you add --accept unmatched-patterns.",
            "",
            "With -o json, .status contains the verdict, the counts, the findings and the",
            "slots that were notCompared. Values are never printed.",
            "",
            "The user on each side needs these rights (the last one from Redis 7.2 on):",
            "  ~* +@read +ping +info +select +readonly +cluster|nodes +cluster|info",
            "  +client|no-touch",
            "If a module's commands are not in @read, add +tdigest.info +tdigest.min",
            "+tdigest.max.",
            "",
            "Examples:",
            "  clusterctl compare",
            "  clusterctl compare --from 10.0.0.9:6379",
            "  clusterctl compare --context west --from-context east",
            "  clusterctl compare --match 'order:*' -o json"
        })
final class CompareCommand implements Callable<Integer> {
    private static final int LIMIT_MAX = 10_000;
    private static final int WHOLE_MB_MAX = 500;
    private static final long MB = 1_000_000;

    private final Session session;

    @Mixin PartnerOptions source = new PartnerOptions();
    @Mixin SourceNameOptions sourceName = new SourceNameOptions();

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description = "Compare only the keys that match, as in SCAN MATCH.")
    @Nullable String pattern;

    @Option(
            names = "--database",
            paramLabel = "N",
            description = "With --from: compare only this database of the source, with database 0.")
    @Nullable Integer database;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description =
                    "For how long a key must differ without a change. Default: ${DEFAULT-VALUE}.")
    int settleSeconds;

    @Option(
            names = "--ttl-tolerance",
            paramLabel = "MS",
            defaultValue = "0",
            description =
                    "By how much the expiry times of a key may differ. Default: ${DEFAULT-VALUE}.")
    int ttlToleranceMs;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Stop after this many different keys. Default: ${DEFAULT-VALUE}.")
    int limit;

    @Option(
            names = "--keys-per-second",
            paramLabel = "N",
            defaultValue = "50000",
            description = "Read at most this many keys a second. Default: ${DEFAULT-VALUE}.")
    int keysPerSecond;

    @Option(
            names = "--mb-per-second",
            paramLabel = "MB",
            defaultValue = "64",
            description =
                    "Read at most this much a second, from both sides together. Default: ${DEFAULT-VALUE}.")
    int mbPerSecond;

    @Option(
            names = "--whole-value-limit",
            paramLabel = "MB",
            defaultValue = "64",
            description =
                    "Leave larger JSON documents, vector sets and filters undecided, because they cannot be read in parts. Default: ${DEFAULT-VALUE}.")
    int wholeMb;

    @Mixin AcceptOptions accept = new AcceptOptions();

    @Mixin DataOptions cluster = new DataOptions();

    private ExitCode verdict = ExitCode.FAILED;

    CompareCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        CompareOptions options = options();
        int status =
                new DataRun(session.terminal()).run(cluster.output, run -> compare(options, run));
        return status == 0 ? verdict.status() : status;
    }

    private CompareOptions options() {
        if (database != null && !source.isGiven()) {
            throw CliException.usage(
                    "--database names a database of another source",
                    clusterctl("compare --from HOST:PORT --database", database));
        }
        return new CompareOptions(
                database == null ? null : within("--database", database, 0, Integer.MAX_VALUE),
                pattern == null ? null : KeyPatterns.parse(pattern),
                within("--ttl-tolerance", ttlToleranceMs, 0, Integer.MAX_VALUE),
                Duration.ofSeconds(within("--settle", settleSeconds, 0, Integer.MAX_VALUE)),
                within("--limit", limit, 1, LIMIT_MAX),
                within("--keys-per-second", keysPerSecond, 1, Integer.MAX_VALUE),
                MB * within("--mb-per-second", mbPerSecond, 1, Integer.MAX_VALUE),
                MB * within("--whole-value-limit", wholeMb, 1, WHOLE_MB_MAX));
    }

    private static int within(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw CliException.usage(
                    option + " must be " + (value < min ? "at least " + min : "at most " + max),
                    clusterctl("compare --help"));
        }
        return value;
    }

    private Results.Result compare(CompareOptions options, DataRun run) throws IOException {
        Servers copy = run.open().add(cluster.servers(session, run).impatient());
        Servers from =
                source.isGiven()
                        ? run.open()
                                .add(source.servers(session, cluster, sourceName, run).impatient())
                        : null;
        Set<OmissionKind> accepted = accept.kinds();
        Report report = new Comparison(from, copy, options, run.progress()).run();
        KeyPattern keys = options.keys();
        if (report.verdict() == Outcome.EQUAL && report.keys() == 0) {
            Optional<Guess> guess =
                    keys == null
                            ? Optional.ofNullable(database).map(Guess::ofDatabase)
                            : KeyFilter.of(keys).unmatched();
            if (guess.isPresent()) {
                guess.get().requireAccepted(accepted, run.progress());
            }
        }
        verdict =
                switch (report.verdict()) {
                    case EQUAL, TOLERATED -> ExitCode.OK;
                    case DIFFERENT -> ExitCode.FINDINGS;
                    case UNDECIDED -> ExitCode.TIMED_OUT;
                };
        return new ComparisonView(
                        from == null ? null : from.name(),
                        copy.name(),
                        options,
                        report,
                        run.seconds())
                .result();
    }
}
