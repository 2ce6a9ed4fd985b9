// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.HistoryFile;
import dev.dunlin.chaos.report.ConsoleReport;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.HistoryJudge;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The command line that judges a recorded history.
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        usageHelpAutoWidth = true,
        description =
                "Judges the history.jsonl of an earlier run again, by Dunlin's promises. Writes checked.jsonl and the files for elle-cli beside it.")
final class CheckRun implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            description = "Such as target/chaos/001-dunlin-all/history.jsonl.")
    private Path file = Path.of("");

    @Option(
            names = "--no-porcupine",
            description = "Use only the suite's own checkers, and write no files.")
    private boolean alone;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        if (!Files.isRegularFile(file)) {
            throw new HarnessException(file + " is not a file; name the history.jsonl of a run");
        }
        long startNs = System.nanoTime();
        History history = HistoryFile.read(file);
        var judge = new HistoryJudge(history, ServerKind.DUNLIN);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        if (!alone) {
            judge.askPorcupine(file.toAbsolutePath().resolveSibling(""));
            Porcupine.obstacle().ifPresent(reason -> out.println("NOT RUN  Porcupine: " + reason));
        }
        List<Claim> claims = new ArrayList<>(judge.claims());
        claims.add(
                Claim.guard(
                        "the history has operations of a cluster",
                        judge.measures().containsKey(Measure.FAILOVERS)
                                && judge.measures().getOrDefault(Measure.OPERATIONS, 0.0) > 0,
                        ""));
        claims.forEach(claim -> ConsoleReport.lines(claim).forEach(out::println));
        Verdict verdict = claims.stream().map(Claim::verdict).reduce(Verdict.PASS, Verdict::worse);
        out.printf(
                Locale.ROOT,
                "%s  %,d operations, read and checked in %.1f s%n",
                verdict,
                history.operations().size(),
                seconds);
        out.flush();
        return ExitCode.of(verdict);
    }
}
