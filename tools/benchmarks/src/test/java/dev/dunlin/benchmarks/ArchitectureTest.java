// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.dunlin.base.cluster.Slot;
import org.junit.jupiter.api.Test;

/// Which packages may depend on which. Think hard before changing a rule here.
class ArchitectureTest {
    private final JavaClasses classes =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("dev.dunlin.benchmarks");

    @Test
    void givenTheRunner_whenItMeasures_thenItKnowsServersFromOutsideOnly() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..micro..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                        "dev.dunlin.base..",
                                        "dev.dunlin.store..",
                                        "dev.dunlin.lua..",
                                        "dev.dunlin.node..",
                                        "dev.dunlin.clusterbus..",
                                        "dev.dunlin.formats..")
                                .and(not(resideInAnyPackage("dev.dunlin.formats.resp")))
                                .and(not(type(Slot.class))))
                .because("every server is measured the same way, ours too")
                .check(classes);
    }

    @Test
    void givenTheLayers_whenTheyDepend_thenOnlyDownwards() {
        noClasses()
                .that()
                .resideInAnyPackage("..os..", "..load..", "..traffic..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..run..", "..server..", "..application..")
                .because("the generator sends what it is told and does not know why")
                .check(classes);
    }

    @Test
    void givenTheGenerator_whenItTalksToTheKernel_thenThroughOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..os..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.foreign.Linker")
                .because("a wrong signature crashes the process, so there is one place to look")
                .check(classes);
    }
}
