// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The same nodes, with the same node ids and addresses, have become another cluster, as after CLUSTER RESET SOFT.
class OtherClusterTest {
    private static final ClusterIdentity SHOP = new ClusterIdentity("a".repeat(40), "shop");
    private static final ClusterIdentity TEST = new ClusterIdentity("b".repeat(40), "test");

    @TempDir Path temp;

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    private volatile ClusterIdentity identity = SHOP;

    /// {@return a client whose nodes name `identity` in CLUSTER INFO}
    private NodeClient client() {
        var fake = new FakeNodeClient(cluster);
        return (NodeClient)
                Proxy.newProxyInstance(
                        NodeClient.class.getClassLoader(),
                        new Class<?>[] {NodeClient.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("clusterInfo")) {
                                var info = new HashMap<>(fake.clusterInfo((HostPort) arguments[0]));
                                info.putAll(
                                        Map.of(
                                                ClusterIdentity.ID_FIELD,
                                                identity.id(),
                                                ClusterIdentity.NAME_FIELD,
                                                identity.name()));
                                return info;
                            }
                            try {
                                return method.invoke(fake, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }

    private ClusterSnapshot readFromSeed() throws Exception {
        var known =
                new KnownNodes(
                        temp,
                        List.of(at(7006)),
                        new ClusterReader(client(), Harness.SameThread::new));
        known.preferSeeds(new Leads("", List.of(temp), List::of, new Leads.Listener() {}));
        return known.snapshot();
    }

    @Test
    void givenASeedThatIsDown_whenTheRememberedNodesHaveAnotherId_thenTheyAreNotUsed()
            throws Exception {
        assertThat(readFromSeed().identity()).contains(SHOP);
        cluster.at(7006).up = false;
        assertThat(readFromSeed().identity()).contains(SHOP);

        identity = TEST;

        assertThatThrownBy(this::readFromSeed).hasMessageContaining("7006");
        cluster.at(7006).up = true;
        assertThat(readFromSeed().identity()).contains(TEST);
    }

    @Test
    void givenAPlan_whenStartedOnAnotherCluster_thenItIsRefusedButNotAfterARenaming()
            throws Exception {
        try (var harness = new Harness(temp, cluster, client())) {
            Plan plan = WorkflowFaultTest.Scenario.MIGRATE.plan(harness.changes);
            identity = TEST;

            assertThatThrownBy(() -> harness.run(plan))
                    .isInstanceOf(Refused.class)
                    .hasMessageContaining(
                            "made for the cluster shop (aaaaaaaa), but this is test (bbbbbbbb)");

            identity = new ClusterIdentity(SHOP.id(), "renamed");
            harness.complete(plan);
        }
    }

    @Test
    void givenAnInterruptedWorkflow_whenResumedOnAnotherCluster_thenItChangesNothing()
            throws Exception {
        String before;
        try (var harness = new Harness(temp, cluster, client())) {
            Plan plan = WorkflowFaultTest.Scenario.MIGRATE.plan(harness.changes);
            before = plan.fingerprint();
            harness.store.append(
                    "wf-000001",
                    new WorkflowStore.Entry.Started(plan, "", "", 0, 1, null, null, false));
        }
        identity = TEST;

        try (var harness = new Harness(temp, cluster, client())) {
            harness.runner.resume();
            assertThat(harness.await("wf-000001").failure())
                    .extracting(Failure::code)
                    .isEqualTo("OTHER_CLUSTER");
            assertThat(harness.retry("wf-000001").state()).isEqualTo(Workflow.State.FAILED);
            assertThat(harness.known.snapshot().topology().fingerprint()).isEqualTo(before);

            identity = SHOP;
            assertThat(harness.retry("wf-000001").state()).isEqualTo(Workflow.State.SUCCEEDED);
        }
    }
}
