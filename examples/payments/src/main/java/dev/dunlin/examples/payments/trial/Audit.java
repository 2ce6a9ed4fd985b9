// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.events.Replay;
import dev.dunlin.examples.payments.service.Payment;
import dev.dunlin.examples.payments.service.Reply;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Compares what the clients were told with the ledger, and the ledger with the events in Kafka.
final class Audit {
    private static final Duration OUTBOX_WAIT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Map<Long, Long> balances = new HashMap<>();
    private final Map<Payment, List<UUID>> booked = new HashMap<>();
    private final Replay events;

    /// Waits for the outbox to be empty, and reads everything. No load may be running.
    Audit() throws SQLException, InterruptedException {
        try (Connection ledger = Example.connectToLedger();
                Statement statement = ledger.createStatement()) {
            Instant deadline = Instant.now().plus(OUTBOX_WAIT);
            while (hasUnsentEvents(statement) && Instant.now().isBefore(deadline)) {
                Thread.sleep(POLL);
            }
            try (ResultSet rows = statement.executeQuery("SELECT id, cents FROM accounts")) {
                while (rows.next()) {
                    balances.put(rows.getLong(1), rows.getLong(2));
                }
            }
            try (ResultSet rows =
                    statement.executeQuery(
                            "SELECT key, payer, payee, cents, id FROM payments WHERE booked")) {
                while (rows.next()) {
                    var payment =
                            new Payment(
                                    rows.getString(1),
                                    rows.getLong(2),
                                    rows.getLong(3),
                                    rows.getLong(4));
                    booked.computeIfAbsent(payment, _ -> new ArrayList<>(1))
                            .add(rows.getObject(5, UUID.class));
                }
            }
        }
        events = Replay.read();
    }

    private static boolean hasUnsentEvents(Statement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery("SELECT 1 FROM outbox LIMIT 1")) {
            return rows.next();
        }
    }

    List<Check> ofClients(List<Load.Outcome> outcomes) {
        List<Load.Outcome> answered =
                outcomes.stream().filter(outcome -> !outcome.reply().isTemporary()).toList();
        return List.of(
                Check.none(
                        "every payment gets a final reply",
                        outcomes.size() - answered.size(),
                        outcomes.size(),
                        "given up"),
                Check.none(
                        "a repeated request gets the same reply",
                        answered.stream().filter(outcome -> !outcome.sameAgain()).count(),
                        answered.size(),
                        "differ"),
                Check.none(
                        "accepted: debited once; refused: never",
                        answered.stream().filter(outcome -> !matchesLedger(outcome)).count(),
                        answered.size(),
                        "differ from the ledger"));
    }

    private boolean matchesLedger(Load.Outcome outcome) {
        List<UUID> ids = booked.getOrDefault(outcome.payment(), List.of());
        return ids.stream()
                .map(Reply::booked)
                .toList()
                .equals(outcome.reply().status() == 201 ? List.of(outcome.reply()) : List.of());
    }

    List<Check> ofLedger() {
        Map<Long, Long> changes = new HashMap<>();
        booked.forEach((payment, ids) -> {
            changes.merge(payment.payer(), -payment.cents() * ids.size(), Long::sum);
            changes.merge(payment.payee(), payment.cents() * ids.size(), Long::sum);
        });
        long total = balances.values().stream().mapToLong(Long::longValue).sum();
        long unbalanced =
                balances.entrySet().stream()
                        .filter(account ->
                                account.getValue()
                                        != Example.OPENING_CENTS
                                                + changes.getOrDefault(account.getKey(), 0L))
                        .count();
        long replayedWrong =
                balances.entrySet().stream()
                        .filter(account -> account.getValue() != events.centsOf(account.getKey()))
                        .count();
        List<UUID> ids = booked.values().stream().flatMap(List::stream).toList();
        long missing = ids.stream().filter(id -> !events.has(id)).count();
        return List.of(
                new Check(
                        "the sum of all balances stays",
                        total == Example.ACCOUNTS * Example.OPENING_CENTS,
                        "%,d cents".formatted(total)),
                Check.none(
                        "each balance matches its payments", unbalanced, balances.size(), "differ"),
                new Check(
                        "every booked payment has its event",
                        missing == 0 && events.payments() == ids.size(),
                        "%,d of %,d missing, %,d without a payment, %,d sent twice"
                                .formatted(
                                        missing,
                                        ids.size(),
                                        events.payments() - (ids.size() - missing),
                                        events.duplicates())),
                Check.none(
                        "a replay of the events gives each balance",
                        replayedWrong,
                        balances.size(),
                        "differ"));
    }
}
