// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

class TestRunTest {
    @TempDir private Path temp;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    static class Mixed {
        @Test
        void passes() {
            assertThat(System.getProperty("test.fork") + System.getenv("COLOUR")).isEqualTo("1red");
        }

        @Test
        void fails() {
            throw new AssertionError("planted in a test");
        }

        @Test
        void isSkipped() {
            abort("a program");
        }

        @Test
        @Tag("repetition")
        void isExcluded() {
            fail("must not run");
        }

        @Test
        @Tag("system")
        void isInAnotherTier() {
            fail("must not run");
        }
    }

    static class BrokenSetUp extends Mixed {
        @BeforeAll
        static void setUp() {
            fail("planted in a set-up");
        }
    }

    static class Crashing {
        @Test
        void endsWithSuccess() {
            Runtime.getRuntime().halt(0);
        }
    }

    static class Reported {
        @ParameterizedTest
        @ValueSource(strings = {"a", "b"})
        void passes(String ignored) {}

        @Test
        @Disabled("not today")
        void isDisabled() {}

        @Test
        void throwsBinaryText() {
            throw new IllegalStateException("<&\"é" + (char) 0);
        }
    }

    static class OtherTier {
        @Test
        @Tag("system")
        void passes() {}
    }

    private TestModule module(int forks, String... classes) {
        var options =
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-Dtest.fork=${surefire.forkNumber}",
                        "-cp",
                        System.getProperty("java.class.path"));
        return new TestModule(
                temp,
                List.of(classes),
                forks,
                options,
                Map.of("COLOUR", "red"),
                "docker,repetition");
    }

    private Counts run(TestModule module, String... options) {
        List<String> order =
                module.classes().stream().map(name -> name.replaceAll(".*\\.", "")).toList();
        return new TestRun(
                        "quick",
                        "!system",
                        List.of(options),
                        new CpuShares(List.of(), 1, 1),
                        new PrintStream(printed, true, UTF_8))
                .all(new ClassQueue(List.of(module), order), 1);
    }

    private String xml(String report, String xpath) throws Exception {
        Path file = temp.resolve("target/surefire-reports/TEST-quick-" + report + ".xml");
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(xpath, new InputSource(file.toUri().toString()));
    }

    @Test
    void givenEachKindOfResult_whenRun_thenTheXmlReportsHaveIt() throws Exception {
        String mixed = Mixed.class.getName();
        String reported = Reported.class.getName();
        String totals = "concat(/*/@tests, ' ', /*/@failures, ' ', /*/@errors, ' ', /*/@skipped)";

        run(module(1, mixed, reported, OtherTier.class.getName()), "-Duser.language=de");

        assertThat(xml(mixed, totals)).isEqualTo("3 1 0 1");
        assertThat(xml(mixed, "/testsuite/@time")).matches("\\d+\\.\\d{3}");
        assertThat(xml(mixed, "//testcase[@name='passes']/@classname")).isEqualTo(mixed);
        assertThat(xml(mixed, "//testcase[@name='fails']/failure"))
                .contains("planted in a test", "Mixed.fails(");
        assertThat(xml(mixed, "//skipped/@message")).isEqualTo("a program");
        assertThat(xml(reported, totals)).isEqualTo("4 0 1 1");
        assertThat(xml(reported, "count(//testcase[@name='passes(String)[2]'])")).isEqualTo("1");
        assertThat(xml(reported, "//skipped/@message")).isEqualTo("not today");
        assertThat(xml(reported, "//error/@message")).isEqualTo("<&\"é?");
        assertThat(temp.resolve("target/surefire-reports"))
                .isDirectoryNotContaining("glob:**OtherTier*");
    }

    @Test
    void givenEachKindOfFailure_whenRun_thenEachIsCountedAndLaterClassesRun() throws Exception {
        Counts counts =
                run(
                        module(
                                1,
                                Crashing.class.getName(),
                                BrokenSetUp.class.getName(),
                                Mixed.class.getName(),
                                "Missing"));

        assertThat(counts).as(printed.toString(UTF_8)).isEqualTo(new Counts(1, 4, 1));
        assertThat(printed.toString(UTF_8))
                .containsSubsequence(
                        "Crashing was lost", "planted in a set-up", "planted in a test", "Missing");
        assertThat(xml(Crashing.class.getName() + "-jvm", "//error/@message")).contains("was lost");
        assertThat(xml(BrokenSetUp.class.getName(), "//failure")).contains("planted in a set-up");
    }

    @Test
    void givenAJvmThatCannotStart_whenRun_thenItsClassFails() {
        assertThat(run(module(1, Mixed.class.getName()), "-Xnonsense"))
                .isEqualTo(Counts.ONE_FAILED);
        assertThat(printed.toString(UTF_8)).contains("did not start");
    }

    @Test
    void givenTwoModules_whenJvmsJoin_thenLongClassesComeFirstAndNoModuleExceedsItsForks() {
        TestModule serial = module(1, "a.One", "a.Two");
        TestModule parallel = module(2, "b.Short", "b.Long");
        var queue = new ClassQueue(List.of(serial, parallel), List.of("Long"));

        assertThat(queue.join(5)).contains(parallel);
        assertThat(queue.join(5)).contains(serial);
        assertThat(queue.join(5)).contains(parallel);
        assertThat(queue.join(5)).isEmpty();
        assertThat(queue.take(parallel)).contains("b.Long");
        assertThat(queue.take(parallel)).contains("b.Short");
        assertThat(queue.take(parallel)).isEmpty();
    }

    @Test
    void givenAModuleWithManyForks_whenJvmsJoin_thenItGetsHalfOfThemAtOnce() {
        TestModule serial = module(1, "a.Long");
        TestModule large = module(5, "b.Short");
        var ofFive = new ClassQueue(List.of(serial, large), List.of("Long"));
        var ofTwo = new ClassQueue(List.of(serial, large), List.of("Long"));

        assertThat(List.of(ofFive.join(5), ofFive.join(5), ofFive.join(5), ofFive.join(5)))
                .map(Optional::orElseThrow)
                .containsExactly(large, large, serial, large);
        assertThat(List.of(ofTwo.join(2), ofTwo.join(2)))
                .map(Optional::orElseThrow)
                .containsExactly(serial, large);
    }

    @Test
    void givenAnExecutionForIntegrationTests_whenThePomIsRead_thenItsClassesAndVariablesAreAdded()
            throws IOException {
        for (String name : List.of("OneTest", "JarIT", "Fixture")) {
            Files.createFile(
                    Files.createDirectories(temp.resolve("src/a")).resolve(name + ".java"));
        }
        Files.createFile(Files.createDirectory(temp.resolve("target")).resolve("libraries.txt"));
        String pom =
                """
                <projects><project><build>
                  <directory>HOME/target</directory><testSourceDirectory>HOME/src</testSourceDirectory>
                  <plugins><plugin><artifactId>maven-surefire-plugin</artifactId>
                    <configuration><argLine>-Xmx1g -Xss1m</argLine><forkCount>2</forkCount></configuration>
                    <executions><execution><configuration>
                      <includes><include>**/*IT.java</include></includes>
                      <systemPropertyVariables><jar>a b.jar</jar></systemPropertyVariables>
                      <environmentVariables><COLOUR>red</COLOUR></environmentVariables>
                    </configuration></execution></executions>
                  </plugin></plugins>
                </build></project></projects>
                """;

        TestModule module =
                EffectivePom.read(
                                Files.writeString(
                                        temp.resolve("pom.xml"),
                                        pom.replace("HOME", temp.toString())))
                        .getFirst();

        assertThat(module.classes()).containsExactly("a.JarIT", "a.OneTest");
        assertThat(module.jvmOptions()).startsWith("-Xmx1g", "-Xss1m", "-Djar=a b.jar", "-ea");
        assertThat(module.environment()).isEqualTo(Map.of("COLOUR", "red"));
        assertThat(module.forks()).isEqualTo(2);
    }
}
