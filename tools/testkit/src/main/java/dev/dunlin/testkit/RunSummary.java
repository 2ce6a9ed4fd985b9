// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Records what failed, what was left out, and the time of each class and slow test. bin/lib/tests prints the summary.
///
/// The file that `-Dtest.summary` names gets one line for each, with tabs between the fields. All test processes append to it.
public final class RunSummary implements TestExecutionListener {
    private static final @Nullable String FILE = System.getProperty("test.summary");
    private static final Path STAT = Path.of("/proc/self/stat");
    private static final double TICKS_PER_SECOND = 100;
    private static final long SLOW_SECONDS = 3;

    private long startNs;
    private long testStartNs;
    private double startCpuSeconds;

    @Override
    public void executionStarted(TestIdentifier test) {
        testStartNs = System.nanoTime();
        if (isClass(test)) {
            startNs = System.nanoTime();
            startCpuSeconds = cpuSeconds();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        record("skipped", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String reason = result.getThrowable().map(Throwable::getMessage).orElse("");
        switch (result.getStatus()) {
            case ABORTED -> record("skipped", test, reason.replace("Assumption failed: ", ""));
            case FAILED -> record("failed", test, reason);
            case SUCCESSFUL -> {}
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - testStartNs);
        if (test.isTest() && seconds >= SLOW_SECONDS) {
            record("slow", test, Long.toString(seconds));
        }
        if (isClass(test)) {
            record(
                    "time",
                    test,
                    Long.toString(Math.round(cpuSeconds() - startCpuSeconds)),
                    Long.toString(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs)));
        }
    }

    private static boolean isClass(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2;
    }

    /// {@return the CPU time of this process, and of its children that have ended; 0 where the system does not tell}
    private static double cpuSeconds() {
        try (Stream<String> lines = Files.exists(STAT) ? Files.lines(STAT) : Stream.empty()) {
            // After the name in parentheses, these are the 12th to the 15th field.
            return lines.flatMap(line ->
                            Stream.of(line.substring(line.lastIndexOf(')') + 2).split(" ")))
                            .skip(11)
                            .limit(4)
                            .mapToLong(Long::parseLong)
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(TestIdentifier test) {
        String name =
                switch (test.getSource().orElse(null)) {
                    case ClassSource source -> source.getClassName();
                    case MethodSource source ->
                            source.getClassName() + "#" + source.getMethodName();
                    case null, default -> test.getDisplayName();
                };
        return name.replace("dev.dunlin.", "");
    }

    private static void record(String kind, TestIdentifier test, String... fields) {
        if (FILE == null) {
            return;
        }
        String line =
                Stream.concat(Stream.of(kind, name(test)), Stream.of(fields))
                        .map(field -> field.strip().replaceAll("\\s+", " "))
                        .collect(Collectors.joining("\t", "", "\n"));
        try {
            Files.write(
                    Path.of(FILE),
                    line.getBytes(UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
