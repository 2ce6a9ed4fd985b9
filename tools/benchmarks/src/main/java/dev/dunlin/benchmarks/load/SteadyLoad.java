// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import dev.dunlin.benchmarks.os.Poller;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/// Requests at a fixed rate, however slowly the server answers: each client sends a thousand a second.
///
/// Thread: the caller's, which never sleeps meanwhile.
public final class SteadyLoad {
    private static final int RECEIVE_BYTES = 64 << 10;
    private static final Duration LAST_REPLY_MAX = Duration.ofMinutes(1);

    private SteadyLoad() {}

    /// {@return nanoseconds from the moment each request was due to its reply}
    public static Histogram run(int port, Workload workload, Duration length) throws IOException {
        List<Probe> clients = new ArrayList<>();
        KeyNumbers numbers = KeyNumbers.random(workload.keys());
        try (var poller = new Poller(null)) {
            try {
                for (int i = 0; i < workload.clients(); i++) {
                    clients.add(new Probe(poller, port, i, workload, numbers));
                }
                send(poller, clients, length);
            } finally {
                clients.forEach(Probe::close);
            }
        }
        var all = new Histogram(3);
        clients.forEach(client -> all.add(client.result().latenciesNanos()));
        return all;
    }

    private static void send(Poller poller, List<Probe> clients, Duration length)
            throws IOException {
        MemorySegment input = poller.allocate(RECEIVE_BYTES);
        long start = System.nanoTime();
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).begin(start + i * Probe.PERIOD_NANOS / clients.size());
        }
        for (long now = start; now - start < length.toNanos(); now = System.nanoTime()) {
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i).sendDue(now);
            }
            receive(poller, clients, input);
        }
        while (!clients.stream().allMatch(Probe::isIdle)) {
            if (System.nanoTime() - start > length.plus(LAST_REPLY_MAX).toNanos()) {
                throw new IOException("the server has stopped answering");
            }
            receive(poller, clients, input);
        }
    }

    private static void receive(Poller poller, List<Probe> clients, MemorySegment input)
            throws IOException {
        int ready = poller.await(0);
        for (int i = 0; i < ready; i++) {
            Probe client = clients.get(poller.token(i));
            int bytes = poller.receive(client.fd(), input);
            if (bytes != Poller.WOULD_BLOCK) {
                client.onInput(input, bytes, System.nanoTime());
            }
        }
    }
}
