// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Group commit: the payments that arrive during one transaction share the next one.
///
/// Thread: [#book] on any, [#run] on one of its own.
final class LedgerQueue implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerQueue.class);
    private static final int WAITING_MAX = 5000;
    private static final int BATCH_MAX = 500;

    private record Waiting(Payment payment, CompletableFuture<Reply> reply) {}

    private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(WAITING_MAX);

    /// Waits for the commit.
    Reply book(Payment payment) {
        var waiting = new Waiting(payment, new CompletableFuture<>());
        return queue.offer(waiting) ? waiting.reply.join() : Reply.UNAVAILABLE;
    }

    @Override
    public void run() {
        List<Waiting> batch = new ArrayList<>();
        try {
            while (true) {
                fill(batch);
                bookUntilFailure(batch);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void bookUntilFailure(List<Waiting> batch) throws InterruptedException {
        try (var ledger = new Ledger()) {
            while (true) {
                List<Reply> replies = ledger.book(batch.stream().map(Waiting::payment).toList());
                for (int index = 0; index < batch.size(); index++) {
                    batch.get(index).reply.complete(replies.get(index));
                }
                fill(batch);
            }
        } catch (SQLException e) {
            LOG.warn("the outcome of {} payments is unknown: {}", batch.size(), e.toString());
            batch.forEach(waiting -> waiting.reply.complete(Reply.UNAVAILABLE));
        }
    }

    private void fill(List<Waiting> batch) throws InterruptedException {
        batch.clear();
        batch.add(queue.take());
        queue.drainTo(batch, BATCH_MAX - 1);
    }
}
