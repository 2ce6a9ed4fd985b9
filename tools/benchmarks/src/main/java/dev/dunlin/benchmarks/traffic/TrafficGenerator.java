// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.benchmarks.load.ZipfKeys;
import dev.dunlin.benchmarks.os.Poller;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;

/// Sends the requests of a [Mix] at a fixed rate, however slowly the servers answer. It sleeps between them, so it can share a core.
///
/// Thread: the one that made it.
public final class TrafficGenerator implements AutoCloseable {
    private static final int CONNECTIONS = 48;
    private static final int USERS = 100_000;
    private static final double ZIPF_EXPONENT = 0.8;
    private static final long SEED = 1;
    private static final long FIRST_ID = 4_000_000_000_000L;
    private static final int RECEIVE_BYTES = 128 << 10;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long SLEEP_NANOS_MAX = SECOND_NANOS / 10;

    /// Servers that are so far behind cannot take the rate.
    private static final long BEHIND_SECONDS_MAX = 60;

    private final Poller poller;
    private final MemorySegment input;
    private final StepEncoder encoder = new StepEncoder(SEED);
    private final SplittableRandom random = new SplittableRandom(SEED + 1);
    private final ZipfKeys users = new ZipfKeys(USERS, ZIPF_EXPONENT, SEED + 2);
    private final List<ShardPool> pools = new ArrayList<>();
    private final int connectionsPerShard;
    private final Target target;

    /// Each kind of request, as often as its weight says.
    private final List<List<Step>> requests = new ArrayList<>();

    private long nextId = FIRST_ID;
    private long unanswered;

    /// @param afterWrites a command that is sent with each write, such as WAIT; or no words
    public TrafficGenerator(Target target, Mix mix, List<String> afterWrites) throws IOException {
        this.target = target;
        for (Mix.Request request : mix.requests()) {
            List<Step> steps =
                    request.steps().stream().map(step -> Step.parse(step, afterWrites)).toList();
            requests.addAll(Collections.nCopies(request.weight(), steps));
        }
        poller = new Poller(target.tls());
        input = poller.allocate(RECEIVE_BYTES);
        connectionsPerShard = CONNECTIONS / target.ports().size();
        Step greeting = greeting(mix);
        for (int i = 0; i < target.ports().size(); i++) {
            pools.add(
                    new ShardPool(
                            poller,
                            encoder,
                            greeting,
                            i * connectionsPerShard,
                            connectionsPerShard));
        }
    }

    private Step greeting(Mix mix) {
        List<List<String>> commands = new ArrayList<>();
        if (!target.login().isEmpty()) {
            commands.add(target.login());
        }
        commands.add(List.of("HELLO", Integer.toString(mix.protocol()), "SETNAME", mix.toString()));
        requests.stream()
                .flatMap(List::stream)
                .flatMap(step -> step.scripts().stream())
                .distinct()
                .forEach(script -> commands.add(List.of("SCRIPT", "LOAD", script.text())));
        return Step.verbatim(commands);
    }

    /// Opens all connections, and waits until they are ready.
    public void connect() throws IOException {
        for (int i = 0; i < pools.size(); i++) {
            pools.get(i).connect(target.ports().get(i));
        }
        long deadline = System.nanoTime() + BEHIND_SECONDS_MAX * SECOND_NANOS;
        while (!pools.stream().allMatch(ShardPool::isIdle)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the servers do not answer new connections");
            }
            receive(SLEEP_NANOS_MAX, _ -> {});
        }
    }

    /// Sends `rate` requests a second from `startNanos` on, and waits for the last reply.
    ///
    /// @return for the requests that were due in each interval, the nanoseconds from then to their last reply
    public List<Histogram> run(long startNanos, int rate, Duration interval, int intervals)
            throws IOException {
        long intervalNanos = interval.toNanos();
        List<Histogram> latencies = new ArrayList<>();
        for (int i = 0; i < intervals; i++) {
            latencies.add(new Histogram(1000, 10 * BEHIND_SECONDS_MAX * SECOND_NANOS, 2));
        }
        Listener record =
                call ->
                        latencies
                                .get((int) ((call.dueNanos - startNanos) / intervalNanos))
                                .recordValue(System.nanoTime() - call.dueNanos);
        long count = rate * intervalNanos * intervals / SECOND_NANOS;
        long deadline = startNanos + intervalNanos * intervals + BEHIND_SECONDS_MAX * SECOND_NANOS;
        long sent = 0;
        while (sent < count || unanswered > 0) {
            long nowNanos = System.nanoTime();
            if (unanswered > BEHIND_SECONDS_MAX * rate || nowNanos - deadline > 0) {
                throw new IOException("the servers are a minute behind; choose a lower --rate");
            }
            long sleepNanos = SLEEP_NANOS_MAX;
            if (sent < count) {
                long dueNanos = startNanos + sent * SECOND_NANOS / rate;
                sleepNanos = Math.min(sleepNanos, dueNanos - nowNanos);
                if (sleepNanos <= 0) {
                    begin(dueNanos);
                    sent++;
                    continue;
                }
            }
            receive(sleepNanos, record);
        }
        return latencies;
    }

    /// Sends `count` requests, each as soon as a connection is free, and waits for the last reply.
    public void sendAtFullSpeed(long count) throws IOException {
        long deadline = System.nanoTime() + BEHIND_SECONDS_MAX * SECOND_NANOS;
        long sent = 0;
        while (sent < count || unanswered > 0) {
            long nowNanos = System.nanoTime();
            if (sent < count && unanswered < CONNECTIONS) {
                begin(nowNanos);
                sent++;
                deadline = nowNanos + BEHIND_SECONDS_MAX * SECOND_NANOS;
            } else if (nowNanos - deadline > 0) {
                throw new IOException("the servers have not answered for a minute");
            } else {
                receive(SLEEP_NANOS_MAX, _ -> {});
            }
        }
    }

    private void begin(long dueNanos) throws IOException {
        unanswered++;
        submit(
                new Call(
                        requests.get(random.nextInt(requests.size())),
                        nextId++,
                        users.next(),
                        dueNanos));
    }

    private interface Listener {
        void onAnswered(Call call);
    }

    private void receive(long timeoutNanos, Listener listener) throws IOException {
        int ready = poller.awaitNanos(timeoutNanos);
        for (int i = 0; i < ready; i++) {
            int token = poller.token(i);
            Call call = pools.get(token / connectionsPerShard).receive(token, input);
            if (call == null) {
                continue;
            }
            if (++call.step < call.steps.size()) {
                submit(call);
            } else {
                unanswered--;
                listener.onAnswered(call);
            }
        }
    }

    private void submit(Call call) throws IOException {
        pools.get(encoder.slot(call) * pools.size() / Slot.COUNT).submit(call);
    }

    @Override
    public void close() {
        pools.forEach(ShardPool::close);
        poller.close();
    }
}
