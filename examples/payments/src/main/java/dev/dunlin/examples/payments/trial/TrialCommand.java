// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the load test. The script `payments` runs it.
@Command(
        name = "bin/dev payments run",
        sortOptions = false,
        description =
                "Sends payments while a primary, Kafka and the service are each killed once. Then prints an audit.")
public final class TrialCommand implements Callable<Integer> {
    /// The audit keeps all payments in memory.
    static final long PAYMENTS_MAX = 3_000_000;

    @Option(names = "--rate", paramLabel = "N", description = "Payments a second. Default: 2000.")
    private int rate = 2000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Length of the load. Default: 180.")
    private int seconds = 180;

    @Option(names = "--no-faults", description = "Kill nothing.")
    private boolean noFaults;

    @Option(
            names = "--dunlin-only",
            description =
                    "Send only the commands for Dunlin, without HTTP, the ledger, Kafka and faults.")
    private boolean dunlinOnly;

    @Option(names = "--replay", hidden = true)
    private boolean replay;

    /// The script asks first, so that a typing error is refused before the servers start.
    @Option(names = "--check-options", hidden = true)
    private boolean checkOptions;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        execute(new TrialCommand(), args);
    }

    static void execute(Callable<Integer> options, String[] args) {
        System.exit(
                new CommandLine(options)
                        .setExecutionExceptionHandler((failure, command, _) -> {
                            command.getErr()
                                    .println(
                                            "bin/dev payments: the run could not be finished: "
                                                    + failure);
                            return 3;
                        })
                        .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 1 || (long) rate * seconds > PAYMENTS_MAX) {
            System.err.printf(
                    "--rate and --seconds must be positive, and make at most %,d payments%n",
                    PAYMENTS_MAX);
            return CommandLine.ExitCode.USAGE;
        }
        if (checkOptions) {
            return 0;
        }
        var parts = Parts.ofScript();
        var trial = new Trial(parts, rate, Duration.ofSeconds(seconds));
        Report report;
        if (replay) {
            report = Report.of(null, new Audit().ofLedger());
        } else if (dunlinOnly) {
            report = trial.ofDunlinAlone();
        } else {
            report =
                    trial.ofService(
                            noFaults
                                    ? List.of()
                                    : List.of(parts.store(), Parts.KAFKA, Parts.SERVICE));
        }
        System.out.println(json ? report.json() : report.text());
        return report.passed() ? 0 : 1;
    }
}
