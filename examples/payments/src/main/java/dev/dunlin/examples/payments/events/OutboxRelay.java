// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.events;

import dev.dunlin.examples.payments.Example;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves events from the table `outbox` to Kafka. A row is deleted only when Kafka has acknowledged it.
///
/// While Kafka is down, payments go on and the table grows. Thread: one of its own.
public final class OutboxRelay implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxRelay.class);
    private static final int BATCH = 2000;
    private static final long IDLE_MS = 200;
    private static final long RETRY_MS = 1000;

    private static final String TAKE =
            """
            WITH taken AS (
              DELETE FROM outbox
              WHERE position = ANY (ARRAY(SELECT position FROM outbox ORDER BY position LIMIT ? FOR UPDATE))
              RETURNING position, payer, event)
            SELECT payer, event FROM taken ORDER BY position
            """;

    @Override
    public void run() {
        try {
            while (true) {
                relayUntilFailure();
                Thread.sleep(RETRY_MS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void relayUntilFailure() throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", Example.KAFKA, "acks", "all");
        try (Connection ledger = Example.connectToLedger();
                var kafka =
                        new KafkaProducer<>(
                                settings, new StringSerializer(), new StringSerializer())) {
            ledger.setAutoCommit(false);
            while (true) {
                if (relayBatch(ledger, kafka) < BATCH) {
                    Thread.sleep(IDLE_MS);
                }
            }
        } catch (SQLException | ExecutionException | KafkaException e) {
            LOG.warn("events stay in the outbox, retrying: {}", e.toString());
        }
    }

    private static int relayBatch(Connection ledger, Producer<String, String> kafka)
            throws SQLException, ExecutionException, InterruptedException {
        List<Future<?>> sent = new ArrayList<>();
        try (PreparedStatement take = ledger.prepareStatement(TAKE)) {
            take.setInt(1, BATCH);
            try (ResultSet rows = take.executeQuery()) {
                while (rows.next()) {
                    Future<?> reply =
                            kafka.send(
                                    new ProducerRecord<>(
                                            Example.TOPIC, rows.getString(1), rows.getString(2)));
                    if (reply.isDone()) {
                        // Without a broker, each send would wait for a minute before it fails.
                        reply.get();
                    }
                    sent.add(reply);
                }
            }
        }
        for (Future<?> reply : sent) {
            reply.get();
        }
        ledger.commit();
        return sent.size();
    }
}
