// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.dunlin.base.Invariant;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.text.Escapes;
import java.lang.foreign.MemorySegment;
import java.time.Instant;

@AnalyzeClasses(packages = "dev.dunlin.formats", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "dev.dunlin.formats";

    @ArchTest
    static final ArchRule FORMATS_KNOW_NO_SERVER =
            noClasses()
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage("dev.dunlin..", "io.netty.channel..", "org.slf4j..")
                                    .and(not(resideInAnyPackage(ROOT + "..")))
                                    .and(
                                            not(
                                                    belongToAnyOf(
                                                            Invariant.class,
                                                            Advice.class,
                                                            Escapes.class))))
                    .because("tools read and write these formats without a node");

    @ArchTest
    static final ArchRule THE_CLIENT_NEEDS_ONLY_THE_JDK =
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + ".resp")
                    .should()
                    .dependOnClassesThat()
                    .resideOutsideOfPackages(ROOT + ".resp", "java..", "org.jspecify..")
                    .because("it checks and measures the node, so it shares no code with it");

    @ArchTest
    static final ArchRule ONLY_MEMORY_TOUCHES_SEGMENTS =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(ROOT + ".memory")
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(MemorySegment.class)
                    .because("native memory is accessed in one place");

    @ArchTest
    static final ArchRule ONLY_THE_DECODER_MEASURES_THE_HEAP =
            noClasses()
                    .that()
                    .doNotHaveSimpleName("RdbDecoder")
                    .should()
                    .dependOnClassesThat(belongToAnyOf(Runtime.class))
                    .because("the program that uses a format divides its own heap");

    @ArchTest
    static final ArchRule NO_WALL_CLOCK =
            noClasses()
                    .should()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .callMethod(Instant.class, "now")
                    .because("the caller decides what has expired");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching(ROOT + ".(**)")
                    .should()
                    .beFreeOfCycles()
                    .because("a reader must be able to start somewhere");
}
