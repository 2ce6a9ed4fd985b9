// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.dunlin.clusterbus.SteadyClock;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Setting;
import java.lang.foreign.MemorySegment;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Which package may depend on which. Think hard before you change a rule here: each one keeps a part of the node readable, and
/// testable, without the rest.
@AnalyzeClasses(
        packages = {"dev.dunlin.node", "dev.dunlin.store", "dev.dunlin.lua"},
        importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "dev.dunlin.node";
    private static final String STORE = "dev.dunlin.store";
    private static final String[] ALL = {ROOT + "..", STORE + "..", "dev.dunlin.lua.."};
    private static final String OFFHEAP = STORE + ".offheap..";
    private static final String KEYSPACE = STORE + ".keyspace..";
    private static final String ENGINE = ROOT + ".command";

    /// The sub-packages on which the engine builds.
    private static final String[] BELOW_ENGINE = {
        ENGINE + ".args",
        ENGINE + ".table",
        ENGINE + ".session",
        ENGINE + ".link",
        ENGINE + ".services",
        ENGINE + ".access",
        ENGINE + ".blocking",
        ENGINE + ".events",
        ENGINE + ".log",
        ENGINE + ".observe",
        ENGINE + ".stats"
    };

    /// The sub-packages that several families share.
    private static final String[] ABOVE_ENGINE = {ENGINE + ".support", ENGINE + ".docs"};

    /// The commands themselves: every other sub-package is the family of one type or group.
    private static final DescribedPredicate<JavaClass> FAMILY =
            resideInAnyPackage(ENGINE + ".*..")
                    .and(not(resideInAnyPackage(BELOW_ENGINE)))
                    .and(not(resideInAnyPackage(ABOVE_ENGINE)));

    private static final String DURABILITY = ROOT + ".durability";
    private static final String ENCODING = STORE + ".value.encoding";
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
                            ROOT + ".resp..",
                            ROOT + ".persistence..",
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
    static final ArchRule THE_ENDS_OF_A_LINK_KNOW_NO_OTHER =
            slices().matching(ROOT + ".replication.(primary|replica)")
                    .should()
                    .notDependOnEachOther()
                    .because("each is read alone; what they need of each other is in Roles");

    @ArchTest
    static final ArchRule PERSISTENCE_KNOWS_NO_CLIENT =
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + ".persistence..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(ROOT + ".client..")
                    .because("how files are written does not depend on which client waits");

    @ArchTest
    static final ArchRule THE_REPLY_BARRIER_KNOWS_NOBODY =
            knowsOnly(DURABILITY, DURABILITY)
                    .because("connections, files and the cluster all depend on it");

    @ArchTest
    static final ArchRule THE_QUEUE_FOR_MEMORY_KNOWS_NOBODY =
            knowsOnly(ROOT + ".pressure", ROOT + ".pressure")
                    .because("the simulation runs it without a node");

    @ArchTest
    static final ArchRule ENCODINGS_KNOW_NO_TYPE =
            knowsOnly(ENCODING, ENCODING, OFFHEAP)
                    .because("several types and the file formats share them");

    @ArchTest
    static final ArchRule THE_BASE_OF_THE_ENGINE_KNOWS_NO_COMMAND =
            noClasses()
                    .that()
                    .resideInAnyPackage(BELOW_ENGINE)
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(ENGINE + "..")
                                    .and(not(resideInAnyPackage(BELOW_ENGINE))))
                    .because("arguments and the log are understood without the engine");

    @ArchTest
    static final ArchRule SHARED_CODE_KNOWS_NO_FAMILY =
            noClasses()
                    .that()
                    .resideInAnyPackage(ABOVE_ENGINE)
                    .should()
                    .dependOnClassesThat(FAMILY)
                    .because("it would make the families depend on each other");

    @ArchTest
    static final ArchRule THE_ENGINE_KNOWS_NO_FAMILY =
            noClasses()
                    .that()
                    .resideInAPackage(ENGINE)
                    .or()
                    .resideInAnyPackage(BELOW_ENGINE)
                    .should()
                    .dependOnClassesThat(
                            FAMILY.or(resideInAnyPackage(ABOVE_ENGINE))
                                    .or(
                                            resideInAnyPackage(
                                                    ROOT + ".client..",
                                                    ROOT + ".persistence",
                                                    ROOT + ".upkeep..",
                                                    ROOT + ".migration..")))
                    .because("a new family of commands changes nothing in how commands run");

    @ArchTest
    static final ArchRule FAMILIES_KNOW_NO_OTHER =
            slices().matching(ENGINE + ".(*)..")
                    .should()
                    .notDependOnEachOther()
                    .ignoreDependency(resideInAnyPackage(GENERIC), FAMILY)
                    .ignoreDependency(alwaysTrue(), not(FAMILY))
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
    static final ArchRule ONLY_THE_WIRING_GETS_ALL_PARTS =
            noClasses()
                    .that()
                    .haveNameNotMatching(
                            ".*\\.(Node|NodeParts|NodeDuties|NodePolicy|RoleListener|WiredServices)")
                    .should()
                    .dependOnClassesThat()
                    .haveSimpleName("NodeParts")
                    .because("a class that needs a few parts names them in its constructor");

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

    @ArchTest
    static final ArchRule LIMITS_ARE_PASSED_AS_VALUES =
            noClasses()
                    .that()
                    .haveNameNotMatching(".*\\.(Main|NodeParts)")
                    .should()
                    .callMethod(BufferShares.class, "ofProcess")
                    .because("a test or a simulation must be able to give a part its own limits");

    @ArchTest
    static final ArchRule ONLY_THE_DIALER_CONNECTS =
            noClasses()
                    .that()
                    .doNotHaveSimpleName("Dialer")
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it is Bootstrap.connect",
                                    access ->
                                            access.getTargetOwner()
                                                            .getName()
                                                            .equals("io.netty.bootstrap.Bootstrap")
                                                    && access.getName().equals("connect")))
                    .because("Netty would look a host name up on the node's loop");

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
                    ROOT + ".command.services.NodeServices.exactTime",
                    ROOT + ".loop.NodeLoop.unixMs",
                    ROOT + ".loop.TurnLoop.unixMs",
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
                    "RedisImport",
                    "CheckRdb",
                    "AcceptedChains",
                    "BackupCommands",
                    "FeedCommands",
                    "LoggedWrites");

    private static boolean isAboutDates(JavaClass subject) {
        String name = subject.getPackageName();
        boolean isCommand = name.startsWith(ENGINE);
        boolean isAboutClients = name.endsWith(".connection") || name.endsWith(".cluster");
        return (isCommand && !isAboutClients) || DATED.contains(outermost(subject).getSimpleName());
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

    @ArchTest
    static void givenTheListsOfThisTest_whenAClassOrMethodIsRenamed_thenNoRuleLosesItSilently(
            JavaClasses node) {
        assertThat(RULES).allMatch(rule -> node.contain(ROOT + "." + rule));
        assertThat(node.stream().map(JavaClass::getSimpleName).toList()).containsAll(DATED);
        assertThat(WALL_CLOCKS)
                .filteredOn(clock -> clock.startsWith(ROOT))
                .allSatisfy(clock -> {
                    int dot = clock.lastIndexOf('.');
                    assertThat(
                                    node.get(clock.substring(0, dot))
                                            .tryGetMethod(clock.substring(dot + 1)))
                            .isPresent();
                });
    }

    /// The classes that only decide. Their callers pass in the time and the facts, and do the I/O. A class whose name ends in `Rules` need
    /// not be listed.
    private static final Set<String> RULES =
            Set.of(
                    "client.HeldReplies",
                    "client.OutputWatch",
                    "pressure.Demand",
                    "pressure.MemoryQueue",
                    "pressure.Overtakers",
                    "pressure.QueuePlace",
                    "pressure.ReplySizes",
                    "pressure.RequestRoom",
                    "pressure.Round",
                    "pressure.UnfinishedInput",
                    "cluster.RoutingTable",
                    "cluster.SlotRouter",
                    "durability.ReplyBarrier",
                    "eviction.DefragEffort",
                    "eviction.EvictionPool",
                    "eviction.Victims",
                    "health.Readiness",
                    "lossless.CommitLatency",
                    "lossless.CommitWaits",
                    "lossless.SlowCommits",
                    "lossless.StopLimit",
                    "lossless.UncommittedKeys",
                    "observe.StallLog",
                    "persistence.SavePoints",
                    "persistence.SaveTries",
                    "persistence.aof.GroupCommit",
                    "persistence.aof.HistoryTrack",
                    "relay.PrimaryRoute",
                    "sentinel.SentinelView",
                    "replication.replica.DataAge",
                    "replication.primary.DroppedReplicas",
                    "replication.Failover",
                    "replication.primary.MemberMatching",
                    "replication.replica.OlderPrimaryCheck",
                    "replication.primary.PsyncDecision",
                    "replication.sync.PsyncHandshake",
                    "replication.primary.RefusedReplicas",
                    "replication.primary.ReplicaAcks",
                    "replication.ReplicationCron",
                    "replication.log.ReplicationHistory",
                    "replication.sync.SnapshotPace",
                    "replication.replica.SyncBackoff");

    private static boolean isRule(JavaClass subject) {
        String name = outermost(subject).getName();
        return name.endsWith("Rules") || RULES.contains(name.replace(ROOT + ".", ""));
    }

    /// Clocks, threads and unseeded randomness that are not a whole package.
    private static final Set<String> IMPURE =
            Set.of(
                    "java.lang.System.currentTimeMillis",
                    "java.lang.System.nanoTime",
                    "java.lang.Math.random",
                    "java.util.Random.<init>",
                    "java.util.SplittableRandom.<init>");

    @ArchTest
    static final ArchRule RULES_DO_NO_IO =
            noClasses()
                    .that(describe("are rules", ArchitectureTest::isRule))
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
                                            "io.netty..",
                                            "org.slf4j..",
                                            ROOT + ".loop..",
                                            ROOT + ".process..")
                                    .and(not(belongToAnyOf(TimeUnit.class)))
                                    .or(belongToAnyOf(Thread.class, SteadyClock.class)))
                    .orShould()
                    .accessTargetWhere(
                            describe(
                                    "it reads a clock or is random",
                                    access ->
                                            IMPURE.contains(
                                                    access.getTargetOwner().getName()
                                                            + "."
                                                            + access.getName())))
                    .because(
                            "a test must be able to run them with any time and any order of events");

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
                    .resideInAPackage("dev.dunlin.lua.library")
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
            slices().matching("dev.dunlin.(**)")
                    .should()
                    .beFreeOfCycles()
                    .because("a reader must be able to start somewhere");
}
