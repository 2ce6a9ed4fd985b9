// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.dunlin.node.config.Setting;
import java.lang.foreign.MemorySegment;
import java.util.Set;

/// Which package may depend on which. Think hard before you change a rule here: each one keeps a part of the node readable, and
/// testable, without the rest.
@AnalyzeClasses(packages = "dev.dunlin.node", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "dev.dunlin.node";
    private static final String ALL = ROOT + "..";
    private static final String OFFHEAP = ROOT + ".offheap..";
    private static final String KEYSPACE = ROOT + ".keyspace..";
    private static final String ENGINE = ROOT + ".command";

    /// The packages of the commands themselves, one for each type and group.
    private static final String FAMILIES = ROOT + ".command.(*)..";

    private static final String ANY_FAMILY = ROOT + ".command.*..";
    private static final String GENERIC = ROOT + ".command.generic..";
    private static final String CONFIG = ROOT + ".config";
    private static final String SERVER = ROOT + ".server..";

    /// A part of the program, not of a node: it starts nodes.
    private static final String WARM_UP = ROOT + ".warmup";

    private static ArchRule knowsOnly(String subject, String... known) {
        return noClasses()
                .that()
                .resideInAPackage(subject)
                .should()
                .dependOnClassesThat(resideInAnyPackage(ALL).and(not(resideInAnyPackage(known))));
    }

    @ArchTest
    static final ArchRule MEMORY_IS_THE_GROUND =
            knowsOnly(OFFHEAP, OFFHEAP)
                    .because("the allocator and its structures are tested millions of times alone");

    @ArchTest
    static final ArchRule ONLY_OFFHEAP_TOUCHES_SEGMENTS =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(OFFHEAP)
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(MemorySegment.class)
                    .because("native memory has one owner, whose debug form finds every misuse");

    @ArchTest
    static final ArchRule KEYSPACE_KNOWS_ONLY_MEMORY =
            knowsOnly(KEYSPACE, KEYSPACE, OFFHEAP)
                    .because("what a key is does not depend on who asks for it");

    @ArchTest
    static final ArchRule FORMATS_AND_STREAMS_KNOW_NO_COMMAND =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            ROOT + ".value..",
                            ROOT + ".resp..",
                            ROOT + ".persistence.*..",
                            ROOT + ".replication..",
                            ROOT + ".eviction..",
                            ROOT + ".observe..",
                            ROOT + ".config..",
                            ROOT + ".cluster..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(ENGINE + "..")
                    .because("they are written and read by tools and other servers too");

    @ArchTest
    static final ArchRule THE_ENGINE_KNOWS_NO_FAMILY =
            noClasses()
                    .that()
                    .resideInAPackage(ENGINE)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            ANY_FAMILY,
                            ROOT + ".client..",
                            ROOT + ".persistence",
                            ROOT + ".upkeep..",
                            ROOT + ".migration..")
                    .because("a new family of commands changes nothing in how commands run");

    @ArchTest
    static final ArchRule FAMILIES_KNOW_NO_OTHER =
            slices().matching(FAMILIES)
                    .should()
                    .notDependOnEachOther()
                    .ignoreDependency(resideInAnyPackage(GENERIC), resideInAnyPackage(ANY_FAMILY))
                    .because(
                            "each type is read alone; only commands for all types, such as SORT, know"
                                    + " several");

    @ArchTest
    static final ArchRule NOBODY_KNOWS_THE_WIRING =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(ROOT, SERVER, WARM_UP)
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(SERVER)
                    .because("what puts the parts together must not be one of them");

    @ArchTest
    static final ArchRule ONLY_THE_PROGRAM_CHANGES_THE_PROCESS =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(ROOT, ROOT + ".process", WARM_UP)
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it changes the process",
                                    access ->
                                            access.getTargetOwner()
                                                            .getPackageName()
                                                            .equals(ROOT + ".process")
                                                    && !access.getName().equals("isSystemd")))
                    .because("a node may run inside a test, beside many others");

    private static final Set<String> HEAP_MEASURES =
            Set.of(
                    "java.lang.Runtime.maxMemory",
                    "java.lang.Runtime.totalMemory",
                    "java.lang.Runtime.freeMemory",
                    "java.lang.Runtime.gc",
                    "java.lang.System.gc");

    @ArchTest
    static final ArchRule ONLY_THE_BUDGET_MEASURES_THE_HEAP =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(ROOT + ".heap")
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it measures or collects the Java heap",
                                    access ->
                                            HEAP_MEASURES.contains(
                                                    access.getTargetOwner().getName()
                                                            + "."
                                                            + access.getName())))
                    .because(
                            "fractions that each feature takes for itself do not add up: use HeapBudget or a HeapAccount");

    /// Everything that answers with the machine's date and time, which somebody may set at any moment.
    private static final Set<String> WALL_CLOCKS =
            Set.of(
                    "java.lang.System.currentTimeMillis",
                    "java.time.Instant.now",
                    ROOT + ".command.NodeServices.exactTime",
                    ROOT + ".loop.NodeLoop.unixMs",
                    ROOT + ".command.CommandContext.unixMs");

    /// Who needs dates: for the time at which commands run and keys expire, or to show them to people.
    private static final Set<String> DATED =
            Set.of(
                    "NodeLoop",
                    "NodeDuties",
                    "CommandProcessor",
                    "BusyClients",
                    "ReplicatedDataSet",
                    "ExpiryAndReclaim",
                    "StartUp",
                    "AofLoad",
                    "DataSetLoad",
                    "DumpSaver",
                    "Snapshots",
                    "AofBases",
                    "AppendOnlyFile",
                    "MemoryLimit",
                    "Defragmentation",
                    "KeyBatch",
                    "SlotMigrator",
                    "MigrationSource",
                    "CheckRdb");

    private static boolean isAboutDates(JavaClass subject) {
        String name = subject.getPackageName();
        boolean isCommand = name.startsWith(ENGINE);
        boolean isAboutClients = name.endsWith(".connection") || name.endsWith(".cluster");
        return isCommand ? !isAboutClients : DATED.contains(outermost(subject).getSimpleName());
    }

    private static JavaClass outermost(JavaClass subject) {
        return subject.getEnclosingClass().map(ArchitectureTest::outermost).orElse(subject);
    }

    @ArchTest
    static final ArchRule DURATIONS_COME_FROM_A_STEADY_CLOCK =
            noClasses()
                    .that(
                            describe(
                                    "have no business with dates",
                                    subject -> !isAboutDates(subject)))
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it is a wall clock",
                                    access ->
                                            WALL_CLOCKS.contains(
                                                    access.getTargetOwner().getName()
                                                            + "."
                                                            + access.getName())))
                    .because(
                            "a clock that is set must not end links, waits or elections: use NodeLoop.steadyMs or"
                                    + " CommandContext.steadyMs");

    private static boolean isRead(JavaField directive) {
        return directive.getAccessesToSelf().stream()
                .anyMatch(access -> !access.getOriginOwner().getPackageName().equals(CONFIG));
    }

    @ArchTest
    static final ArchRule EVERY_DIRECTIVE_IS_OBEYED =
            fields().that()
                    .areDeclaredInClassesThat()
                    .haveSimpleNameEndingWith("Directives")
                    .and()
                    .haveRawType(Setting.class)
                    .should(ArchCondition.from(describe("be obeyed", ArchitectureTest::isRead)))
                    .because(
                            "one that changes nothing belongs in AcceptedDirectives, with the"
                                    + " reason");

    /// What takes heap in proportion to its input, without asking anybody.
    private static final Set<String> UNCOUNTED =
            Set.of(
                    "java.io.ByteArrayOutputStream.<init>",
                    "java.util.ArrayList.<init>",
                    "java.util.Arrays.copyOf",
                    "java.util.Arrays.copyOfRange",
                    "java.lang.Runtime.maxMemory",
                    "[B.clone");

    @ArchTest
    static final ArchRule LUA_LIBRARIES_COUNT_THEIR_MEMORY =
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + ".lua.library")
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it takes memory that is not counted",
                                    access ->
                                            UNCOUNTED.contains(
                                                    access.getTargetOwner().getName()
                                                            + "."
                                                            + access.getName())))
                    .because(
                            "a script chooses the sizes: use LuaString.create, LuaBuffer, LuaResults or LuaState.newValues");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching(ROOT + ".(**)")
                    .should()
                    .beFreeOfCycles()
                    .because("a reader must be able to start somewhere");
}
