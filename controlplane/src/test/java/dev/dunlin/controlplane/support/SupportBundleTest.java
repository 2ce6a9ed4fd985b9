// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.events.Event;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.workflow.journal.BackoffLimits;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Progress;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What no node of today sends. `ProductionTest` in `cli` plants secrets in real nodes.
class SupportBundleTest {
    @Test
    void givenNewFields_whenFiltered_thenNeitherNamesNorValuesAreKept() {
        var fields = Map.of("new-pin", "4711", "errorstat_planted", "count=1", "maxmemory", "5");
        for (SafeFields list : List.of(SafeFields.INFO, SafeFields.SETTINGS)) {
            assertThat(list.filter(fields)).isEqualTo(Map.of("maxmemory", "5", "(withheld)", 2));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "used_memory | planted | (withheld)",
                "db3 | keys=2,biggest=planted | {(withheld)=1, keys=2}",
                "known_copy_0 | kind=backup;place=/a,id=planted | {(withheld)=1, kind=backup}",
                "master_sync_error | OOM at the key planted | [OOM]",
                "replica_dropped_0 | reason=spill-limit,detail=planted | {detail=[], reason=[spill limit]}"
            })
    void givenTextInAKnownField_whenFiltered_thenItIsNotCopied(
            String name, String value, String kept) {
        assertThat(SafeFields.INFO.filter(Map.of(name, value)).get(name)).hasToString(kept);
    }

    @Test
    void givenEveryFindingAndEventQuotesASecret_whenAdded_thenNoPartHasIt() {
        var bundle = new SupportBundle();
        Remedy remedy = Remedy.clusterctl("planted").noting("planted");
        for (Finding.Check check : Finding.Check.values()) {
            for (String object :
                    List.of("planted", "node planted:1", "setting planted", "slots planted")) {
                bundle.add(new Finding(check, Finding.Severity.WARN, object, "planted", remedy));
            }
        }
        for (Event.Kind kind : Event.Kind.values()) {
            bundle.add(
                    new Event(
                            1,
                            1,
                            kind,
                            "cluster",
                            "planted",
                            Map.of("planted", "1", "reason", "planted")));
        }
        bundle.addUnreadCluster(List.of(), "WRONGPASS planted");

        assertThat(bundle.parts().toString())
                .contains("SYNC_FAILED", "FLUSH", "WRONGPASS")
                .doesNotContain("planted");
    }

    @Test
    void givenAPartThrows_whenARestartFollows_thenItIsKeptWithItsVersion() {
        var bundle = new SupportBundle();
        String version =
                Info.version(Map.of("dunlin_version", "1.1.0", "dunlin_commit", "b7435901"));

        bundle.attempt(
                "workflows",
                () -> {
                    throw new IllegalStateException("planted");
                });
        bundle.add(
                new Event(1, 1, Event.Kind.NODE_RESTARTED, "node", "", Map.of("version", version)));

        assertThat(bundle.parts().toString())
                .contains("IllegalStateException", version)
                .doesNotContain("planted");
    }

    @Test
    void givenAWorkflowThatFailedAtAKey_whenAdded_thenOnlyCodeAndCausesAreKept() {
        var plan =
                new Plan(
                        Plan.Kind.MIGRATE_SLOTS,
                        "planted",
                        List.of(),
                        List.of(),
                        List.of("planted"),
                        0,
                        "planted",
                        0,
                        null,
                        List.of(),
                        null,
                        List.of("planted"),
                        "planted");
        var order = new Order("planted", "planted", "planted", 0, BackoffLimits.DEFAULT, false);
        var progress = new Progress(0, 1, "planted", 0, 1, 0, 1, 0, 0, null, "planted", null);
        var failure = new Failure("NO_ROOM", "OOM (key 'planted')", "planted", "planted");
        var bundle = new SupportBundle();

        bundle.add(
                new Workflow.Status(
                        "7",
                        plan,
                        Workflow.State.FAILED,
                        order,
                        1,
                        2,
                        0,
                        progress,
                        failure,
                        0,
                        false,
                        1));

        assertThat(bundle.parts().getLast().json())
                .contains("NO_ROOM", "OOM")
                .doesNotContain("planted");
    }
}
