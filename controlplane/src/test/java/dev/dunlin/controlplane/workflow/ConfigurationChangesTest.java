// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.ConfigItem.Kind;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Three shards with a replica each, on the ports 7001 to 7006.
class ConfigurationChangesTest {
    private static final String HASH = "ab".repeat(32);
    private static final String RULES = "on #" + HASH + " ~* +@all";
    private static final String CODE = "#!lua name=billing\nredis.register_function('pay', pay)";
    private static final ConfigItem APP = new ConfigItem(Kind.USER, "app");
    private static final ConfigItem BILLING = new ConfigItem(Kind.LIBRARY, "billing");
    private static final ConfigItem HZ = setting("hz");
    private static final Set<Kind> ALL = EnumSet.allOf(Kind.class);

    @TempDir Path temp;
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    @AutoClose private Harness harness;
    private ConfigurationChanges configuration;

    @BeforeEach
    void start() throws Exception {
        cluster.runDunlin();
        harness = controlPlane("first");
        configuration = new ConfigurationChanges(harness.changes);
    }

    private Harness controlPlane(String name) throws Exception {
        return new Harness(temp.resolve(name), cluster);
    }

    private static ConfigItem setting(String name) {
        return new ConfigItem(Kind.SETTING, name);
    }

    private void live(ConfigItem item, String value) {
        cluster.nodes.values().forEach(node -> node.configuration.put(item, value));
    }

    private void declare(ConfigItem item, String value) {
        live(item, value);
        cluster.nodes.values().forEach(node -> node.ownFiles.put(item, value));
    }

    private Plan deleteApp() throws Refused {
        return configuration.remove(Kind.USER, List.of("app"));
    }

    private List<Integer> portsWithApp() {
        return cluster.nodes.values().stream()
                .filter(node -> node.configuration.containsKey(APP))
                .map(node -> node.address.port())
                .toList();
    }

    @Test
    void givenAStoredSetting_whenAllNodesGetAnotherValue_thenOnlyThenItDrifts() throws Exception {
        live(HZ, "10");
        harness.complete(configuration.setSettings(Map.of("hz", "20")));
        var snapshot = harness.changes.snapshot();
        assertThat(configuration.drifting(snapshot, configuration.read(snapshot))).isEmpty();

        live(HZ, "020");

        var now = configuration.read(snapshot);
        assertThat(configuration.drifting(snapshot, now)).containsExactly(HZ);
        assertThat(now.drifting(Map.of(cluster.at(7001).address, Map.of(HZ, "020"))))
                .as("a node that spells the stored value in this way")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory, '', true",
        "maxmemory, gb, true",
        "maxmemory, 0, false",
        "save, '', false",
        "notify-keyspace-events, K, false"
    })
    void givenAValueWithoutDigits_whenItIsSet_thenItIsRefusedIfTheNodesWouldMakeOneUp(
            String name, String value, boolean refused) throws Exception {
        if (refused) {
            assertThatThrownBy(() -> configuration.setSettings(Map.of(name, value)))
                    .hasMessage(
                            "the setting maxmemory needs a value: the nodes would take \"%s\" for 0",
                            value);
        } else {
            harness.complete(configuration.setSettings(Map.of(name, value)));
        }
    }

    @Test
    void givenAStalePlan_whenItIsStarted_thenItIsRefusedAndLeavesNoWorkflow() throws Exception {
        Plan stale = configuration.setSettings(Map.of("hz", "20"));
        harness.complete(configuration.setSettings(Map.of("timeout", "5")));

        assertThatThrownBy(() -> harness.run(stale))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(Refused.Code.STALE_PLAN));

        assertThat(harness.runner.list(10)).hasSize(1);
    }

    @Test
    void givenChanges_whenTheyAreListed_thenTheirTitlesHaveNamesAndNoValues() throws Exception {
        harness.complete(configuration.setSettings(Map.of("hz", "20", "timeout", "5")));
        harness.complete(configuration.setUser("app", List.of("#" + HASH)));

        assertThat(harness.runner.list(10))
                .map(status -> status.plan().title())
                .containsExactly("change user app", "change settings hz, timeout");
    }

    @Test
    void givenLiveValues_whenChangesArePlanned_thenTheyShowOldAndNewButNoHash() throws Exception {
        live(HZ, "10");
        cluster.at(7006).configuration.put(HZ, "50");
        live(APP, RULES);

        assertThat(configuration.setSettings(Map.of("hz", "20")).steps().getFirst().text())
                .endsWith("hz = 20 (was 10 on 127.0.0.1:7001 and 4 more, 50 on 127.0.0.1:7006)");
        Plan password = configuration.setUser("app", List.of("#" + "cd".repeat(32)));
        assertThat(password.steps().getFirst().text())
                .endsWith("(was on (password) ~* +@all, with other passwords)");
        assertThat(password.toString()).contains("loses a password").doesNotContain(HASH, "cdcd");
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory, 0, 2, evicts keys at once",
        "maxmemory, 0, 1gb, ''",
        "min-replicas-to-write, 0, 2, refuses all writes",
        "min-replicas-to-write, 1, 0, a failover can lose",
        "cluster-node-timeout, 15000, 5, is in milliseconds",
        "cluster-node-timeout, 15000, 5000, ''",
        "maxclients, 10000, 1, refuses new clients",
        "appendonly, yes, no, a restart loses writes",
        "appendfsync, always, everysec, syncs less often",
        "appendfsync, everysec, always, ''",
        "save, 60 1, '', turns snapshots off",
        "client-output-buffer-limit, normal 0 0 0, normal 1kb 0 0, read slowly",
        "timeout, 0, 5, idle",
        "hz, 10, 5, ''"
    })
    void givenAValue_whenItComesBySetUnsetOrRollback_thenThePlanHasTheSameWarning(
            String name, String safe, String value, String warning) throws Exception {
        declare(setting("maxmemory-policy"), "allkeys-lru");
        declare(setting(name), value);
        harness.complete(configuration.setSettings(Map.of(name, safe)));

        for (Plan plan :
                List.of(
                        configuration.setSettings(Map.of(name, value)),
                        configuration.remove(Kind.SETTING, List.of(name)),
                        configuration.rollBack(ALL, null))) {
            assertThat(plan.warnings()).hasSize(warning.isEmpty() ? 0 : 1);
            assertThat(plan.warnings().toString()).contains(warning);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app, -flushall, loses all rights",
        "app, ~* +@all -flushall, 'loses rights, because the new rules replace the old ones: with -flushall'",
        "app, off, connected clients stay connected",
        "app, nopass, accepts any password",
        "ap, off, so this creates it"
    })
    void givenAUser_whenRulesLockClientsOutOrMissIt_thenThePlanWarns(
            String name, String rules, String warning) throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));

        assertThat(configuration.setUser(name, List.of(rules)).warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void givenItemsThatWereOnlyLive_whenStoredAndRolledBack_thenTheNodesHaveThemAgain()
            throws Exception {
        declare(setting("timeout"), "300");
        declare(HZ, "10");
        live(HZ, "15");
        live(APP, RULES);
        live(BILLING, CODE);
        Map<ConfigItem, String> before = Map.copyOf(cluster.at(7001).configuration);
        harness.complete(configuration.setSettings(Map.of("hz", "20", "timeout", "400")));
        harness.complete(configuration.setLibrary(CODE + " -- new"));
        harness.complete(configuration.setUser("app", List.of("+get")));
        harness.complete(configuration.setUser("added", List.of(RULES)));
        harness.complete(deleteApp());

        Plan plan = configuration.rollBack(ALL, 0L);
        harness.complete(plan);

        assertThat(plan.warnings())
                .contains("the user app was deleted, and this change brings it back");
        assertThat(cluster.nodes.values()).allMatch(node -> node.configuration.equals(before));
        assertThat(configuration.read(harness.changes.snapshot()).stored().values())
                .containsOnlyKeys(HZ, APP, BILLING);
    }

    @Test
    void givenAUserThatWasCreatedAndDeleted_whenBothAreRolledBack_thenNoFileBringsItBack()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        harness.complete(deleteApp());
        cluster.nodes.values().forEach(node -> node.ownFiles.put(APP, RULES));

        assertThat(configuration.rollBack(ALL, 0L).steps()).isEmpty();
    }

    @Test
    void givenLosslessMode_whenARollbackOrUnsetWouldTurnTheAofOff_thenItIsRefused()
            throws Exception {
        declare(setting("appendonly"), "no");
        harness.complete(configuration.setSettings(Map.of("appendonly", "yes")));
        Plan early = configuration.setSettings(Map.of("appendonly", "no"));
        harness.complete(harness.changes.lossless(0, Strength.DEFAULT));

        assertThatThrownBy(() -> configuration.rollBack(ALL, 0L))
                .hasMessageContaining("lossless mode needs appendonly yes");
        assertThatThrownBy(() -> configuration.remove(Kind.SETTING, List.of("appendonly")))
                .hasMessageContaining("lossless mode needs appendonly yes");
        assertThat(harness.runUnchecked(early).state()).isEqualTo(Workflow.State.FAILED);
        assertThat(cluster.at(7001).configuration).containsEntry(setting("appendonly"), "yes");
    }

    @Test
    void givenAVersionOfAnotherControlPlane_whenARollbackWouldCrossIt_thenItIsRefused()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        try (var other = controlPlane("other")) {
            Plan plan = new ConfigurationChanges(other.changes).remove(Kind.USER, List.of("app"));
            other.run(plan);
        }

        assertThatThrownBy(() -> configuration.rollBack(Set.of(Kind.USER), null))
                .hasMessageContaining("has no version 2");
        harness.complete(configuration.setSettings(Map.of("hz", "20")));
        assertThatThrownBy(() -> configuration.rollBack(ALL, 1L))
                .hasMessageContaining("has no version 2");
        harness.complete(configuration.rollBack(ALL, null));
        assertThat(portsWithApp()).isEmpty();
    }

    @Test
    void givenAChangeThatWasTakenBack_whenRolledBack_thenTheChangeBeforeItIsUndone()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        cluster.at(7004).diskFull = true;
        Workflow.Status failed = harness.run(configuration.setUser("app", List.of("off")));
        cluster.at(7004).diskFull = false;

        harness.complete(configuration.rollBack(ALL, null));

        assertThat(portsWithApp()).isEmpty();
        assertThat(harness.retry(failed.id()).failure())
                .asString()
                .contains("has changed since the plan was made");
        assertThat(portsWithApp()).isEmpty();
    }

    @Test
    void givenNodesThatAreDownOrDieAfterThePlan_whenAUserIsDeleted_thenAllOthersLoseIt()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        cluster.at(7005).up = false;
        Plan plan = deleteApp();
        cluster.at(7002).up = false;

        harness.complete(plan);

        assertThat(plan.warnings()).last().asString().contains("no answer from 127.0.0.1:7005");
        assertThat(portsWithApp()).containsExactly(7002, 7005);
    }

    @Test
    void givenANodeWithAFullDisk_whenAUserIsDeleted_thenTheOthersDoNotTakeItBack()
            throws Exception {
        declare(APP, RULES);
        cluster.at(7002).diskFull = true;

        harness.complete(deleteApp());

        assertThat(portsWithApp()).containsExactly(7002);
    }

    @Test
    void givenHalfOfTheNodes_whenAChangeIsPlanned_thenOnlyTheHalfWithMostPrimariesMayMakeIt()
            throws Exception {
        List.of(7004, 7005, 7006).forEach(port -> cluster.at(port).up = false);
        harness.complete(configuration.setSettings(Map.of("hz", "20")));

        cluster.nodes.values().forEach(node -> node.up = !node.up);

        assertThatThrownBy(() -> configuration.setSettings(Map.of("hz", "30")))
                .hasMessageContaining("needs a majority of the nodes");
    }

    @Test
    void givenAPausedWorkflow_whenAUserIsDeleted_thenThatRunsAndOtherChangesStillWait()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        Plan failover = harness.changes.failover("127.0.0.1:7004", false);
        harness.store.append(
                "wf-000002",
                new WorkflowStore.Entry.Started(failover, "", "", 0, 1, null, null, false));
        harness.store.append("wf-000002", new WorkflowStore.Entry.Paused(true, 2));
        harness.close();
        start();
        Workflow paused = harness.runner.find("wf-000002").orElseThrow();

        harness.complete(deleteApp());

        assertThat(portsWithApp()).isEmpty();
        assertThat(paused.status().paused()).isTrue();
        assertThatThrownBy(harness.changes::async).hasMessageContaining("is paused");
    }

    @Test
    void givenAWorkflowThatStoresSettings_whenAUserIsDeletedBeforeThatStep_thenBothChangesHold()
            throws Exception {
        harness.complete(configuration.setUser("app", List.of(RULES)));
        Plan lossless = harness.changes.lossless(0, Strength.DEFAULT);
        harness.complete(deleteApp());

        harness.complete(lossless);

        assertThat(portsWithApp()).isEmpty();
        assertThat(configuration.read(harness.changes.snapshot()).stored().values())
                .containsOnlyKeys(setting("appendonly"), setting("appendfsync"));
    }

    @Test
    void givenAllNodesDifferFromTheStoredValues_whenChecked_thenEachItemIsReportedUntilSync()
            throws Exception {
        harness.complete(configuration.setSettings(Map.of("hz", "20")));
        harness.complete(configuration.setLibrary(CODE));
        harness.complete(configuration.setUser("app", List.of(RULES)));
        harness.complete(deleteApp());
        live(HZ, "10");
        live(APP, RULES);
        cluster.nodes.values().forEach(node -> node.configuration.remove(BILLING));

        List<Finding> findings = configuration.findings(harness.changes.snapshot());

        assertThat(findings)
                .extracting(Finding::object)
                .containsExactly("setting hz", "user app", "function library billing");
        assertThat(findings.getFirst().remedy().line()).isEqualTo("clusterctl config sync");
        assertThat(findings.toString()).doesNotContain(HASH);
        harness.complete(configuration.sync());
        assertThat(configuration.findings(harness.changes.snapshot())).isEmpty();
    }
}
