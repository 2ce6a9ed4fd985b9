// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.service.Payment;
import dev.dunlin.examples.payments.service.Reply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// Offers payments at a fixed rate. Each is retried with its key until it has a final reply.
///
/// Latency counts from the moment at which a payment was due. So it includes retries, and the wait for a free client.
final class Load {
    static final int CLIENTS = 500;

    /// One payment in this many is sent again after its reply.
    private static final int REPEATED = 50;

    private static final int CENTS_MAX = 10_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(1);

    /// @param reply temporary only if the client has given up
    /// @param sameAgain false if a repeated request got another reply
    record Outcome(Payment payment, Reply reply, boolean sameAgain, long dueNs, long latencyNs) {}

    private final String runId = UUID.randomUUID().toString().substring(0, 8);
    private final int rate;
    private final Duration length;
    private final Function<Payment, Reply> service;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger answered = new AtomicInteger();
    private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

    Load(int rate, Duration length, Function<Payment, Reply> service) {
        this.rate = rate;
        this.length = length;
        this.service = service;
    }

    /// Payments that no client has begun at the end of the time are not sent.
    List<Outcome> run() throws InterruptedException, ExecutionException {
        long startNs = System.nanoTime();
        Callable<Void> client =
                () -> {
                    send(startNs);
                    return null;
                };
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> ended : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                ended.get();
            }
        }
        return List.copyOf(outcomes);
    }

    int answered() {
        return answered.get();
    }

    private void send(long startNs) throws InterruptedException {
        while (true) {
            int index = next.getAndIncrement();
            long dueNs = TimeUnit.SECONDS.toNanos(index) / rate;
            if (Math.max(dueNs, System.nanoTime() - startNs) >= length.toNanos()) {
                return;
            }
            TimeUnit.NANOSECONDS.sleep(startNs + dueNs - System.nanoTime());
            Payment payment = payment(index);
            Reply reply = untilFinal(service, payment);
            long latencyNs = System.nanoTime() - startNs - dueNs;
            boolean sameAgain = index % REPEATED != 0 || untilFinal(service, payment).equals(reply);
            outcomes.add(new Outcome(payment, reply, sameAgain, dueNs, latencyNs));
            answered.incrementAndGet();
        }
    }

    static Reply untilFinal(Function<Payment, Reply> service, Payment payment)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        long pauseMs = FIRST_RETRY.toMillis();
        Reply reply = service.apply(payment);
        while (reply.isTemporary() && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(pauseMs);
            pauseMs = Math.min(2 * pauseMs, RETRY_MAX.toMillis());
            reply = service.apply(payment);
        }
        return reply;
    }

    private Payment payment(int index) {
        var random = new SplittableRandom(runId.hashCode() + (long) index).split();
        int payer = random.nextInt(Example.ACCOUNTS);
        int payee = (payer + random.nextInt(1, Example.ACCOUNTS)) % Example.ACCOUNTS;
        return new Payment(
                runId + "-" + index, payer + 1L, payee + 1L, random.nextInt(1, CENTS_MAX));
    }
}
