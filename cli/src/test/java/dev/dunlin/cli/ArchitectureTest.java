// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.Terminal;
import java.nio.file.Path;
import java.util.List;

@AnalyzeClasses(packages = "dev.dunlin.cli", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule ONLY_THE_STUBS_OF_THE_CONTROL_PLANE =
            noClasses()
                    .should()
                    .dependOnClassesThat(
                            resideInAPackage("dev.dunlin..")
                                    .and(not(resideInAPackage("dev.dunlin.cli..")))
                                    .and(not(resideInAPackage("dev.dunlin.controlplane.v1..")))
                                    // Data goes from and to the nodes without a control plane.
                                    .and(not(resideInAPackage("dev.dunlin.backup..")))
                                    .and(not(resideInAPackage("dev.dunlin.base.retention")))
                                    // Both ends read their files of secrets in the same way.
                                    .and(not(resideInAPackage("dev.dunlin.base.secrets")))
                                    .and(not(resideInAPackage("dev.dunlin.base.file")))
                                    .and(not(resideInAPackage("dev.dunlin.base.text")))
                                    .and(not(resideInAPackage("dev.dunlin.base.build")))
                                    .and(not(resideInAPackage("dev.dunlin.base.advice")))
                                    // Both ends find a cluster in the same way.
                                    .and(not(resideInAPackage("dev.dunlin.base.discovery")))
                                    .and(not(resideInAPackage("dev.dunlin.base.names")))
                                    // Both ends spell addresses in the same way.
                                    .and(not(name("dev.dunlin.base.cluster.HostPort")))
                                    .and(not(name("dev.dunlin.base.cluster.Hosts")))
                                    .and(not(name("dev.dunlin.base.Digests")))
                                    .and(not(name("dev.dunlin.controlplane.access.Tokens")))
                                    .and(
                                            not(
                                                    name(
                                                            "dev.dunlin.controlplane.InProcessControlPlane"))))
                    .because(
                            "clusterctl works with any control plane of the same API; --seed has its"
                                    + " own entry");

    @ArchTest
    static final ArchRule ONE_PREVIEW =
            noClasses()
                    .that()
                    .doNotHaveFullyQualifiedName("dev.dunlin.cli.data.Preview")
                    .should()
                    .implement(Approval.class)
                    .because("no command may write keys without showing what they change");

    @ArchTest
    static final ArchRule ONLY_THE_SESSION_CONNECTS =
            noClasses()
                    .that()
                    .haveNameNotMatching(
                            ".*\\.(Session|LeadSources|ContextCommand|UpCommand|LocalCluster)")
                    .should()
                    .callMethod(Connection.class, "toServer", String.class, ClientCredentials.class)
                    .orShould()
                    .callMethod(
                            Connection.class,
                            "inProcess",
                            List.class,
                            Path.class,
                            NodeLogin.class,
                            Leads.class)
                    .because(
                            "the session checks the id of a context, and completes the advice in replies");

    @ArchTest
    static final ArchRule NOTES_GO_THROUGH_THE_TERMINAL =
            noClasses()
                    .that()
                    .haveNameNotMatching(
                            ".*\\.(Commands|ChangeFlow|UpCommand|ProgressBar|ProgressLine)")
                    .should()
                    .callMethod(Terminal.class, "err")
                    .because(
                            "Terminal.note adds the connection options to the commands that a text advises");

    @ArchTest
    static final ArchRule NO_SLEEP =
            noClasses()
                    .should()
                    .callMethod(Thread.class, "sleep", long.class)
                    .because("waiting for a condition has a deadline");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching("dev.dunlin.(**)")
                    .should()
                    .beFreeOfCycles()
                    .because("each package can be read without the ones above it");
}
