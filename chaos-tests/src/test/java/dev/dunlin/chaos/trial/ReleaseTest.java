// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleaseTest {
    private static final String LIST =
            """
            {"items": [
              {"kind": "StatefulSet",
               "metadata": {"name": "c-shard-0", "generation": 2, "labels": {"app.kubernetes.io/component": "node"}},
               "spec": {"replicas": 2}, "status": {"observedGeneration": 2, "updateRevision": "new"}},
              {"kind": "Pod",
               "metadata": {"name": "c-shard-0-0", "uid": "u0", "ownerReferences": [{"name": "c-shard-0"}],
                            "labels": {"app.kubernetes.io/component": "node", "controller-revision-hash": "new"}},
               "spec": {"nodeName": "m1"},
               "status": {"podIP": "10.244.1.2", "conditions": [{"type": "Ready", "status": "True"}]}},
              {"kind": "Pod",
               "metadata": {"name": "c-shard-0-1", "uid": "u1", "ownerReferences": [{"name": "c-shard-0"}],
                            "labels": {"app.kubernetes.io/component": "node", "controller-revision-hash": "old"}},
               "spec": {"nodeName": "m2"},
               "status": {"podIP": "10.244.2.2", "conditions": [{"type": "Ready", "status": "True"}]}},
              {"kind": "Service", "metadata": {"name": "c-shard-0-1"}, "spec": {"clusterIP": "10.96.0.7"}},
              {"kind": "Service", "metadata": {"name": "c"}, "spec": {"clusterIP": "10.96.0.8"}}
            ]}
            """;
    private static final DesiredLayout WISH = new DesiredLayout(1, 1);

    private static List<String> missing(String list) {
        return Release.parse(Namespace.json(list)).missing(WISH);
    }

    @Test
    void givenAPodWithOldSettings_whenAsked_thenItIsNamed() {
        assertThat(missing(LIST)).containsExactly("c-shard-0-1 runs with old settings");
        assertThat(missing(LIST.replace("\"old\"", "\"new\""))).isEmpty();
    }

    @Test
    void givenAPodIsStoppingOrNotReady_whenAsked_thenItIsNamed() {
        assertThat(missing(LIST.replace("\"uid\": \"u1\"", "\"deletionTimestamp\": \"now\"")))
                .containsExactly("c-shard-0-1 is stopping");
        assertThat(missing(LIST.replaceFirst("\"True\"", "\"False\"")))
                .contains("c-shard-0-0 is not ready");
    }

    @Test
    void givenAChangeThatNobodyHasSeen_whenAsked_thenItIsNotOver() {
        assertThat(missing(LIST.replace("\"generation\": 2", "\"generation\": 3")))
                .contains("c-shard-0 was changed a moment ago");
    }

    @Test
    void givenAddressesOfPodsAndTheirServices_whenLookedUp_thenThePodIsFound() {
        Release release = Release.parse(Namespace.json(LIST));

        assertThat(release.at("10.244.2.2")).get().extracting("name").isEqualTo("c-shard-0-1");
        assertThat(release.at("10.96.0.7")).get().extracting("name").isEqualTo("c-shard-0-1");
        assertThat(release.at("10.96.0.8")).isEmpty();
    }

    @Test
    void givenMachinesWithPodsOfOthers_whenAsked_thenOnlyThoseAreShared() {
        String pods =
                """
                {"items": [
                  {"metadata": {"namespace": "trial-1"}, "spec": {"nodeName": "m1"}},
                  {"metadata": {"namespace": "kube-system"}, "spec": {"nodeName": "m1"}},
                  {"metadata": {"namespace": "agents", "ownerReferences": [{"kind": "DaemonSet"}]}, "spec": {"nodeName": "m1"}},
                  {"metadata": {"namespace": "shop"}, "spec": {"nodeName": "m2"}}]}
                """;

        assertThat(Machines.shared(Namespace.json(pods), "trial-1")).containsExactly("m2");
    }
}
