// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// The results of one test class as JUnit XML, the format that Surefire writes and CI systems read.
///
/// JUnit's own reporter writes one file for each engine, which every class would overwrite, and cannot report a JVM that has crashed.
///
/// Thread: the one that runs the tests.
final class XmlReport implements TestExecutionListener {
    /// XML 1.0 cannot hold these characters, even escaped. Messages have them when a test compares binary replies.
    private static final Pattern ILLEGAL =
            Pattern.compile("[^\\t\\n\\r\\x20-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]");

    /// Each but the first is the name of an element.
    private enum Outcome {
        PASSED,
        SKIPPED,
        FAILURE,
        ERROR
    }

    private record Result(Outcome outcome, String message, String type, String stackTrace) {
        static final Result PASSED = new Result(Outcome.PASSED, "", "", "");

        static Result skipped(String reason) {
            return new Result(Outcome.SKIPPED, reason, "", "");
        }

        static Result failed(Throwable thrown) {
            var stackTrace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(stackTrace));
            return new Result(
                    thrown instanceof AssertionError ? Outcome.FAILURE : Outcome.ERROR,
                    Objects.toString(thrown.getMessage(), ""),
                    thrown.getClass().getName(),
                    stackTrace.toString());
        }
    }

    private record TestCase(String className, String name, long durationNs, Result result) {}

    private final String className;
    private final long startNs = System.nanoTime();
    private final Map<TestIdentifier, Long> runningSinceNs = new HashMap<>();
    private final List<TestCase> cases = new ArrayList<>();

    XmlReport(String className) {
        this.className = className;
    }

    static XmlReport ofLostJvm(String className, Throwable failure) {
        var report = new XmlReport(className);
        report.cases.add(new TestCase(className, "JVM", 0, Result.failed(failure)));
        return report;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        runningSinceNs.put(test, System.nanoTime());
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        add(test, 0, Result.skipped(reason));
    }

    /// A class that fails or is left out outside its tests counts as one test.
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult finished) {
        long durationNs = System.nanoTime() - Objects.requireNonNull(runningSinceNs.remove(test));
        Optional<Throwable> thrown = finished.getThrowable();
        Result result =
                switch (finished.getStatus()) {
                    case SUCCESSFUL -> Result.PASSED;
                    case ABORTED -> Result.skipped(thrown.map(Throwable::getMessage).orElse(""));
                    case FAILED -> Result.failed(thrown.orElseGet(Throwable::new));
                };
        if (test.isTest() || result.outcome() != Outcome.PASSED) {
            add(test, durationNs, result);
        }
    }

    private void add(TestIdentifier test, long durationNs, Result result) {
        String owner =
                test.getSource().orElse(null) instanceof MethodSource method
                        ? method.getClassName()
                        : className;
        String name = test.getLegacyReportingName().replace("()", "");
        cases.add(new TestCase(owner, name, durationNs, result));
    }

    /// Writes nothing if no test was selected.
    void write(Path file) throws IOException {
        if (cases.isEmpty()) {
            return;
        }
        try (var out = Files.newBufferedWriter(file)) {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(out);
            xml.writeStartDocument("UTF-8", "1.0");
            xml.writeStartElement("testsuite");
            xml.writeAttribute("name", className);
            xml.writeAttribute("time", seconds(System.nanoTime() - startNs));
            xml.writeAttribute("tests", Integer.toString(cases.size()));
            xml.writeAttribute("failures", count(Outcome.FAILURE));
            xml.writeAttribute("errors", count(Outcome.ERROR));
            xml.writeAttribute("skipped", count(Outcome.SKIPPED));
            for (TestCase each : cases) {
                xml.writeCharacters("\n");
                writeCase(xml, each);
            }
            xml.writeEndDocument();
            xml.flush();
        } catch (XMLStreamException e) {
            throw new IOException("cannot write " + file, e);
        }
    }

    private static void writeCase(XMLStreamWriter xml, TestCase test) throws XMLStreamException {
        xml.writeStartElement("testcase");
        xml.writeAttribute("name", legal(test.name()));
        xml.writeAttribute("classname", test.className());
        xml.writeAttribute("time", seconds(test.durationNs()));
        Result result = test.result();
        if (result.outcome() != Outcome.PASSED) {
            xml.writeStartElement(result.outcome().name().toLowerCase(Locale.ROOT));
            xml.writeAttribute("message", legal(result.message()));
            if (result.outcome() != Outcome.SKIPPED) {
                xml.writeAttribute("type", result.type());
                xml.writeCharacters(legal(result.stackTrace()));
            }
            xml.writeEndElement();
        }
        xml.writeEndElement();
    }

    private String count(Outcome outcome) {
        return Long.toString(
                cases.stream().filter(each -> each.result().outcome() == outcome).count());
    }

    private static String seconds(long durationNs) {
        return String.format(Locale.ROOT, "%.3f", durationNs / 1e9);
    }

    private static String legal(String text) {
        return ILLEGAL.matcher(text).replaceAll("?");
    }
}
