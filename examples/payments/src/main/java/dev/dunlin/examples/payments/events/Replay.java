// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.events;

import dev.dunlin.examples.payments.Example;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A consumer that reads the topic from its beginning, and rebuilds all balances from the events alone.
public final class Replay {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

    private final Set<UUID> payments = new HashSet<>();
    private final Map<Long, Long> changes = new HashMap<>();
    private long duplicates;

    private Replay() {}

    /// Reads the events that Kafka has now.
    public static Replay read() {
        var replay = new Replay();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", Example.KAFKA, "max.poll.records", 10_000);
        try (var kafka =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions =
                    kafka.partitionsFor(Example.TOPIC).stream()
                            .map(partition ->
                                    new TopicPartition(Example.TOPIC, partition.partition()))
                            .toList();
            kafka.assign(partitions);
            kafka.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = kafka.endOffsets(partitions);
            Instant deadline = Instant.now().plus(SILENCE_MAX);
            while (ends.entrySet().stream()
                    .anyMatch(end -> kafka.position(end.getKey()) < end.getValue())) {
                var records = kafka.poll(Duration.ofSeconds(1));
                for (ConsumerRecord<String, String> record : records) {
                    replay.apply(PaymentBooked.parse(record.value()));
                }
                if (!records.isEmpty()) {
                    deadline = Instant.now().plus(SILENCE_MAX);
                } else if (Instant.now().isAfter(deadline)) {
                    throw new TimeoutException("Kafka has stopped sending events");
                }
            }
        }
        return replay;
    }

    private void apply(PaymentBooked event) {
        if (payments.add(event.id())) {
            changes.merge(event.payer(), -event.cents(), Long::sum);
            changes.merge(event.payee(), event.cents(), Long::sum);
        } else {
            duplicates++;
        }
    }

    public boolean has(UUID payment) {
        return payments.contains(payment);
    }

    public int payments() {
        return payments.size();
    }

    /// {@return how many events were skipped because they had arrived before}
    public long duplicates() {
        return duplicates;
    }

    public long centsOf(long account) {
        return Example.OPENING_CENTS + changes.getOrDefault(account, 0L);
    }
}
