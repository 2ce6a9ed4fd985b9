// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.kubernetes.StepResult.ClientCost;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The clients of the Kubernetes trial, run against local processes.
public final class LocalClients {
    private static final Duration ROUND = Duration.ofSeconds(90);

    private LocalClients() {}

    /// Lets the clients write all their keys, causes the fault, and lets them write and read all keys once more.
    public static List<ClientCost> write(InetSocketAddress node, Path folder, Runnable fault) {
        ClientPlace here = Clients.here(List.of(), folder, folder);
        here.open();
        try (Clients clients =
                Clients.at(here, node.getHostString(), node.getPort(), 0, folder, (_, _) -> {})) {
            clients.start();
            assertThat(clients.awaitRound(ROUND)).isEmpty();
            clients.begin(1);
            fault.run();
            assertThat(clients.awaitRound(ROUND)).isEmpty();
            long endNs = System.nanoTime();
            List<ClientCost> costs =
                    clients.all().stream().map(client -> cost(client, endNs)).toList();
            clients.begin(2);
            assertThat(clients.readAll(ROUND)).isEmpty();
            assertThat(clients.all())
                    .allSatisfy(client -> assertThat(client.view().lost()).isEmpty());
            return costs;
        }
    }

    private static ClientCost cost(ClientProgram client, long endNs) {
        ClientJournal.View view = client.view();
        return TrialRunner.cost(client.name(), view, endNs, view.lost(), view.lost());
    }
}
