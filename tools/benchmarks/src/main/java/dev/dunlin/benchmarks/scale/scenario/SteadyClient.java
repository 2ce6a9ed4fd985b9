// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Connections;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// A cluster client that sends batches at a steady rate, and repeats each request until it succeeds.
///
/// A wait lasts from a batch's first attempt to its last reply. The client gives up after [#FAILED_ATTEMPTS_MAX] attempts with unexpected errors.
///
/// Thread: its own. Others read its figures.
final class SteadyClient {

    private static final int FAILED_ATTEMPTS_MAX = 10_000;
    private static final long IDLE = Long.MIN_VALUE;

    private final Connections connections = new Connections();
    private final int[] owners;
    private final List<Integer> ports;
    private final Disruption disruption;
    private final int batchesPerSecond;
    private final Supplier<List<Request>> batches;
    private final FutureTask<Boolean> task = new FutureTask<>(this::run);
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private volatile long waitingSinceNanos = IDLE;
    private volatile String firstError = "";
    private volatile boolean stopping;
    private int reconnects;
    private int failedAttempts;

    /// @param owners the port for each slot
    /// @param ports the nodes to ask after a connection has broken
    SteadyClient(
            int[] owners,
            List<Integer> ports,
            Disruption disruption,
            int batchesPerSecond,
            Supplier<List<Request>> batches) {
        this.owners = owners.clone();
        this.ports = ports;
        this.disruption = disruption;
        this.batchesPerSecond = batchesPerSecond;
        this.batches = batches;
    }

    void start() {
        Thread.ofPlatform().daemon().name("steady-client").start(task);
    }

    /// Waits until the present batch has succeeded, and sends no more.
    void finish() throws IOException, InterruptedException {
        stopping = true;
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        }
    }

    void abort() {
        task.cancel(true);
    }

    /// {@return the longest wait, which may be one that has not ended}
    double longestMs() {
        long since = waitingSinceNanos;
        return Math.max(longestNanos.get(), since == IDLE ? 0 : System.nanoTime() - since) / 1e6;
    }

    long answered() {
        return answered.get();
    }

    long errors() {
        return errors.get();
    }

    String firstError() {
        return firstError;
    }

    private boolean run() throws IOException, InterruptedException {
        var pace = new Pace(batchesPerSecond);
        try (connections) {
            do {
                complete(batches.get());
                pace.await(1);
            } while (!stopping);
        }
        return true;
    }

    private void complete(List<Request> batch) throws IOException, InterruptedException {
        waitingSinceNanos = System.nanoTime();
        try {
            List<Request> open = batch;
            for (int attempt = 0; !open.isEmpty(); attempt++) {
                if (failedAttempts >= FAILED_ATTEMPTS_MAX) {
                    throw new IOException("a client has given up");
                }
                // The first retry follows a redirect at once.
                if (attempt > 1) {
                    Waits.pause();
                }
                long errorsBefore = errors();
                try {
                    open = send(open);
                } catch (IOException e) {
                    reconnect(e);
                }
                failedAttempts += errors() > errorsBefore ? 1 : 0;
            }
            answered.addAndGet(batch.size());
        } finally {
            longestNanos.accumulateAndGet(System.nanoTime() - waitingSinceNanos, Math::max);
            waitingSinceNanos = IDLE;
        }
    }

    /// {@return the requests that must be sent again}
    private List<Request> send(List<Request> batch) throws IOException {
        for (Request request : batch) {
            connections.to(owners[request.slot()]).send(request.words());
        }
        connections.flush();
        List<Reply> replies = new ArrayList<>();
        for (Request request : batch) {
            replies.add(connections.to(owners[request.slot()]).read());
        }
        List<Request> open = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            if (!succeeds(batch.get(i), replies.get(i), true)) {
                open.add(batch.get(i));
            }
        }
        return open;
    }

    private boolean succeeds(Request request, Reply reply, boolean followsAsk) throws IOException {
        if (!(reply instanceof Reply.Failure(var error))) {
            return true;
        }
        String code = error.split(" ", 2)[0];
        if (!disruption.explains(code)) {
            countError(error);
        }
        if (code.equals("MOVED")) {
            owners[request.slot()] = portOf(error);
        } else if (code.equals("ASK") && followsAsk) {
            RespClient target = connections.to(portOf(error));
            target.call("ASKING");
            target.send(request.words());
            target.flush();
            return succeeds(request, target.read(), false);
        }
        return false;
    }

    private void reconnect(IOException cause) throws IOException {
        if (disruption != Disruption.OUTAGE) {
            countError("disconnected: " + cause.getMessage());
        }
        connections.close();
        Arrays.fill(owners, ports.get(reconnects++ % ports.size()));
    }

    private void countError(String error) {
        if (errors() == 0) {
            firstError = error;
        }
        errors.incrementAndGet();
    }

    private static int portOf(String redirect) {
        return Integer.parseInt(redirect.substring(redirect.lastIndexOf(':') + 1));
    }
}
