// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.controlplane.workflow.migration.TargetShard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutsideReplicasTest {
    @Test
    void givenOnlyAToolAndAnOutsiderAreInSync_whenTheTargetOfAMigrationIsChecked_thenItIsRefused()
            throws Exception {
        var target =
                new TargetShard(
                        WorkflowFaultTest.at(7001),
                        List.of(new TargetShard.Replica("127.0.0.1:7004", 0, true)),
                        false);
        var info =
                new HashMap<>(
                        Map.of(
                                "slave0", "ip=127.0.0.1,port=0,state=online,offset=9,lag=0",
                                "slave1", "ip=127.0.0.1,port=6379,state=online,offset=9,lag=0",
                                "slave2", "ip=127.0.0.1,port=7004,state=online,offset=1,lag=9",
                                "replicas_outside_cluster", "127.0.0.1:6379"));

        assertThatThrownBy(() -> target.requireReplicasInSync(info))
                .hasMessageContaining("only 0 of its 1 replicas");

        info.put("slave2", "ip=127.0.0.1,port=7004,state=online,offset=9,lag=0");
        target.requireReplicasInSync(info);
    }
}
