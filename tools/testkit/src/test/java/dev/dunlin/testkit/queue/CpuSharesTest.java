// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuSharesTest {
    private final CpuShares shares = new CpuShares(List.of("Busy"), 3, 2);

    @Test
    void givenTwoBusyClassesOnTwoCores_whenOneEnds_thenOnlyThenTwoOthersStart() throws Exception {
        shares.acquire("a.Busy");
        shares.acquire("b.Busy");
        Thread others =
                Thread.startVirtualThread(() -> List.of("a.One", "a.Two").forEach(shares::acquire));
        Await.until(
                "it has tried",
                () -> others.getState() == Thread.State.WAITING || !others.isAlive());
        assertThat(others.isAlive()).isTrue();

        shares.release("a.Busy");

        Await.until("both have started", () -> !others.isAlive());
    }
}
