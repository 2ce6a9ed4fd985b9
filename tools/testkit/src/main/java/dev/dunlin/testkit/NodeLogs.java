// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/// Watches the logs of the nodes during every test: of those in this process, and the log files in the test's directories.
///
/// An ERROR that [ExpectedErrors] does not name fails the test. A failure gets the last lines of each log, and the names of the
/// directories.
///
/// Thread: JUnit's, which runs one test of a process at a time. Nodes add lines from any thread.
public final class NodeLogs
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final Pattern ERROR = Pattern.compile("^[-\\d:.+ TZ]+ ERROR \\[");
    private static final int LAST_LINES = 15;
    private static final int ERRORS_MAX = 10_000;
    private static final int LINE_CHARS_MAX = 400;
    private static final String IN_PROCESS = "the nodes in this process";

    private static final Map<String, Deque<String>> LAST = new HashMap<>();
    private static final List<String> ERRORS = new ArrayList<>();
    private static final Map<Path, Long> READ_BYTES = new HashMap<>();
    private static volatile @Nullable ExtensionContext running;

    static {
        if (ReflectionSupport.tryToLoadClass("ch.qos.logback.classic.LoggerContext")
                .toOptional()
                .isPresent()) {
            InProcessLog.install(line -> add(IN_PROCESS, line));
        }
    }

    /// Fails unless a [SystemTest] is running.
    static void requireSystemTest() {
        ExtensionContext test = running;
        if (test != null && !test.getTags().contains(SystemTest.TAG)) {
            throw new AssertionError(
                    test.getDisplayName()
                            + " starts a node as a process. Use a node in this process, or add @SystemTest");
        }
    }

    private static synchronized void add(String log, String whole) {
        String line = whole.substring(0, Math.min(whole.length(), LINE_CHARS_MAX));
        Deque<String> last = LAST.computeIfAbsent(log, _ -> new ArrayDeque<>());
        last.add(line);
        if (last.size() > LAST_LINES) {
            last.remove();
        }
        if (ERRORS.size() < ERRORS_MAX && ERROR.matcher(line).find()) {
            ERRORS.add(line);
        }
    }

    private static synchronized void forgetLines() {
        LAST.clear();
        ERRORS.clear();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        beforeEach(context);
        forgetLines();
        READ_BYTES.clear();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        running = context;
        // JUnit closes fields with @AutoClose after the callbacks, and its store after those.
        AutoCloseable lastCheck = () -> judge(null, expectedIn(context));
        context.getStore(ExtensionContext.Namespace.GLOBAL).put(NodeLogs.class, lastCheck);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        check(context);
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        try {
            check(context);
        } finally {
            TestDirectories.forgetAll();
        }
    }

    private static void check(ExtensionContext context) throws IOException {
        for (Path log : TestDirectories.logs()) {
            readNewLines(log);
        }
        judge(context.getExecutionException().orElse(null), expectedIn(context));
    }

    private static List<String> expectedIn(ExtensionContext context) {
        return Stream.of(context.getElement(), context.getTestClass())
                .flatMap(element ->
                        AnnotationSupport.findAnnotation(element, ExpectedErrors.class).stream())
                .flatMap(annotation -> Stream.of(annotation.value()))
                .toList();
    }

    private static synchronized void judge(@Nullable Throwable failure, List<String> expected) {
        ERRORS.removeIf(line -> expected.stream().anyMatch(line::contains));
        try {
            if (failure != null && !(failure instanceof TestAbortedException)) {
                failure.addSuppressed(new Evidence());
            } else if (!ERRORS.isEmpty()) {
                var unexpected =
                        new AssertionError(
                                "a node has logged an ERROR that @ExpectedErrors does not name:\n"
                                        + String.join(
                                                "\n",
                                                ERRORS.subList(0, Math.min(ERRORS.size(), 50))));
                unexpected.addSuppressed(new Evidence());
                throw unexpected;
            }
        } finally {
            forgetLines();
        }
    }

    /// A line that is still being written is left for the next time.
    private static void readNewLines(Path log) throws IOException {
        long from = READ_BYTES.getOrDefault(log, 0L);
        try (var in = Files.newInputStream(log)) {
            from = Files.size(log) < from ? 0 : from;
            in.skipNBytes(from);
            String text = new String(in.readAllBytes(), ISO_8859_1);
            int end = text.lastIndexOf('\n') + 1;
            READ_BYTES.put(log, from + end);
            text.substring(0, end).lines().forEach(line -> add(log.toString(), line));
        } catch (NoSuchFileException | AccessDeniedException | EOFException _) {
            // The test has rotated the log, or made it unusable.
            READ_BYTES.remove(log);
        }
    }

    /// The last lines of each log. It is attached to a failure, so that every report of it shows them.
    private static final class Evidence extends Exception {
        Evidence() {
            super(text(), null, false, false);
        }

        private static String text() {
            var text =
                    new StringBuilder("the test's files are kept in " + TestDirectories.current());
            new TreeMap<>(LAST)
                    .forEach((log, lines) ->
                            text.append("\n---- ")
                                    .append(log)
                                    .append('\n')
                                    .append(String.join("\n", lines)));
            return text.toString();
        }
    }
}
