// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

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
}
