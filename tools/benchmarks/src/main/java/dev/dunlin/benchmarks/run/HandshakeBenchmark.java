// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.Poller;
import dev.dunlin.benchmarks.os.ProcessCpu;
import dev.dunlin.benchmarks.server.SelfSigned;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.traffic.Target;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Measures the CPU time of full TLS 1.3 handshakes on new servers. The servers take turns in short windows, so a busy
/// machine slows all of them alike.
public final class HandshakeBenchmark {
    private static final int WINDOWS_PER_ROUND = 4;

    /// A window has one connection for so many milliseconds of [Effort#measured]: 100 in a full run.
    private static final int MS_PER_CONNECTION = 20;

    private static final int REPLY_MS_MAX = 60_000;
    private static final int RECEIVE_BYTES = 32 * 1024;
    private static final MemorySegment PING = MemorySegment.ofArray("PING\r\n".getBytes(US_ASCII));
    private static final MemorySegment PONG = MemorySegment.ofArray("+PONG\r\n".getBytes(US_ASCII));

    private final Pinning pinning;
    private final Report report;
    private final int windows;
    private final long connections;

    public HandshakeBenchmark(Pinning pinning, Effort effort, Report report) {
        this.pinning = pinning;
        this.report = report;
        windows = effort.rounds() * WINDOWS_PER_ROUND;
        connections = Math.ceilDiv(effort.measured().toMillis(), MS_PER_CONNECTION);
    }

    /// Measures each kind of certificate, and prints the table.
    public List<HandshakeResult> run(List<ServerSpec> specs)
            throws IOException, InterruptedException {
        report.title(
                "handshake: CPU us for a TLS connection with one PING, in %d windows of %d",
                windows, connections);
        report.note("the ratio is the median of the windows' ratios to the first server");
        report.line(
                "%-16s %-14s %8s %8s %8s %6s",
                "certificates", "server", "first", "mean", "median", "ratio");
        List<HandshakeResult> all = new ArrayList<>();
        for (SelfSigned.Kind kind : SelfSigned.Kind.values()) {
            List<HandshakeResult> results = measure(specs, kind);
            results.forEach(result -> print(result, results.getFirst().cpuMicros()));
            all.addAll(results);
        }
        return all;
    }

    private List<HandshakeResult> measure(List<ServerSpec> specs, SelfSigned.Kind kind)
            throws IOException, InterruptedException {
        List<ServerProcess> servers = new ArrayList<>();
        List<HandshakeResult> results = new ArrayList<>();
        try {
            for (ServerSpec spec : specs) {
                servers.add(ServerProcess.startWithTls(spec, pinning, kind));
                results.add(new HandshakeResult(kind.label(), spec.name(), new ArrayList<>()));
            }
            for (int window = 0; window < windows; window++) {
                for (int i = 0; i < servers.size(); i++) {
                    results.get(i).cpuMicros().add(window(servers.get(i)));
                }
            }
        } finally {
            for (ServerProcess server : servers.reversed()) {
                server.close();
            }
        }
        return results;
    }

    private double window(ServerProcess server) throws IOException {
        Target target = server.target();
        ProcessCpu before = ProcessCpu.of(server.pid());
        try (var poller = new Poller(target.tls())) {
            MemorySegment reply = poller.allocate(RECEIVE_BYTES);
            for (int i = 0; i < connections; i++) {
                int fd = poller.connect(target.ports().getFirst(), 0);
                try {
                    if (!answersPing(poller, fd, reply)) {
                        throw new IOException(server.name() + " has not answered PING over TLS");
                    }
                } finally {
                    poller.disconnect(fd);
                }
            }
        }
        return ProcessCpu.of(server.pid()).nanosSince(before) / 1e3 / connections;
    }

    private static boolean answersPing(Poller poller, int fd, MemorySegment reply)
            throws IOException {
        poller.send(fd, PING, 0, PING.byteSize());
        while (poller.await(REPLY_MS_MAX) > 0) {
            int bytes = poller.receive(fd, reply);
            if (bytes != Poller.WOULD_BLOCK) {
                return reply.asSlice(0, bytes).mismatch(PONG) < 0;
            }
        }
        return false;
    }

    private void print(HandshakeResult result, List<Double> reference) {
        List<Double> micros = result.cpuMicros();
        report.line(
                "%-16s %-14s %8.0f %8.0f %8.0f %6.2f",
                result.certificates(),
                result.server(),
                micros.getFirst(),
                micros.stream().mapToDouble(each -> each).sum() / windows,
                Median.of(micros, each -> each),
                Median.of(
                        IntStream.range(0, windows).boxed().toList(),
                        i -> micros.get(i) / reference.get(i)));
    }
}
