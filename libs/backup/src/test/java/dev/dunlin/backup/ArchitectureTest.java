// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Link;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.time.Duration;

@AnalyzeClasses(packages = "dev.dunlin.backup", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching("dev.dunlin.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule S3_STAYS_IN_ITS_CLASSES =
            noClasses()
                    .that()
                    .haveNameNotMatching(".*\\.S3.*")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("software.amazon..")
                    .because("a backup to a folder should not load that library");

    /// Classes of `java.io` and `java.time` that neither reach the outside nor read a clock.
    private static final DescribedPredicate<JavaClass> HARMLESS =
            belongToAnyOf(
                    Duration.class,
                    IOException.class,
                    UncheckedIOException.class,
                    InputStreamReader.class,
                    Reader.class);

    /// Clocks, unseeded randomness and requests, in classes whose other members are pure.
    private static final String IMPURE =
            "java.lang.System.(currentTimeMillis|nanoTime)|java.lang.Math.random|java.util.(Splittable)?Random.<init>"
                    + "|java.util.UUID.randomUUID|dev.dunlin.backup.server.Servers.(?!unsettled$).*";

    @ArchTest
    static final ArchRule RULES_DO_NO_IO =
            noClasses()
                    .that()
                    .haveNameMatching(".*Rules(\\$.*)?")
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(
                                            "java.io..",
                                            "java.net..",
                                            "java.nio.channels..",
                                            "java.nio.file..",
                                            "java.security..",
                                            "java.time..",
                                            "java.util.concurrent..",
                                            "io.netty.channel..",
                                            "org.slf4j..",
                                            "software.amazon..")
                                    .and(not(HARMLESS))
                                    .or(
                                            belongToAnyOf(
                                                    Thread.class,
                                                    Link.class,
                                                    Parallel.class,
                                                    ClusterWatch.class)))
                    .orShould()
                    .accessTargetWhere(
                            describe(
                                    "it reads a clock, is random or asks a server",
                                    access ->
                                            (access.getTargetOwner().getName()
                                                            + "."
                                                            + access.getName())
                                                    .matches(IMPURE)))
                    .because(
                            "a test must be able to run them with any time and any order of events");
}
