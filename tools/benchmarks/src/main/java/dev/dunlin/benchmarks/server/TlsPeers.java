// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Chooses the servers of a measurement over TLS. Redis and Valkey are often built without it.
public final class TlsPeers {
    private static final ServerSpec STAND_IN = ServerSpec.parse("redis-server=redis-server");

    private TlsPeers() {}

    /// {@return the servers without the peers that lack TLS} If all of them do, `redis-server` stands in.
    ///
    /// @param specs the servers, the judged one last
    /// @param notes gets a line for each change
    public static List<ServerSpec> choose(List<ServerSpec> specs, Consumer<String> notes)
            throws IOException, InterruptedException {
        List<ServerSpec> chosen = new ArrayList<>();
        for (ServerSpec peer : specs.subList(0, specs.size() - 1)) {
            ServerProcess.tlsRefusal(peer)
                    .ifPresentOrElse(
                            why ->
                                    notes.accept(
                                            peer.name() + " is left out, it has no TLS: " + why),
                            () -> chosen.add(peer));
        }
        if (chosen.isEmpty() && specs.size() > 1) {
            notes.accept(STAND_IN.name() + " stands in");
            chosen.add(STAND_IN);
        }
        chosen.add(specs.getLast());
        return chosen;
    }
}
