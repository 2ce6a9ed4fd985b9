// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.events.PaymentBooked;
import dev.dunlin.examples.payments.service.Bookings.Row;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/// The ledger in PostgreSQL. One transaction books many payments, and writes their events to the outbox.
///
/// Several instances of the service can share it, because each locks the accounts first. Thread: one owner.
final class Ledger implements AutoCloseable {
    private final Connection connection;

    Ledger() throws SQLException {
        connection = Example.connectToLedger();
        connection.setAutoCommit(false);
    }

    /// {@return a reply for each payment, after the commit}
    List<Reply> book(List<Payment> payments) throws SQLException {
        Map<Long, Long> balances = lockAccounts(payments);
        var bookings = new Bookings(balances, findEarlier(payments));
        List<Reply> replies = payments.stream().map(bookings::book).toList();
        write(bookings);
        connection.commit();
        return replies;
    }

    private Map<Long, Long> lockAccounts(List<Payment> payments) throws SQLException {
        List<Long> ids =
                payments.stream()
                        .flatMap(payment -> Stream.of(payment.payer(), payment.payee()))
                        .toList();
        Map<Long, Long> balances = new HashMap<>();
        // The order prevents deadlocks.
        try (PreparedStatement query =
                        prepare(
                                "SELECT id, cents FROM accounts WHERE id = ANY (?) ORDER BY id FOR UPDATE",
                                column("bigint", ids, id -> id));
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                balances.put(rows.getLong(1), rows.getLong(2));
            }
        }
        return balances;
    }

    private List<Row> findEarlier(List<Payment> payments) throws SQLException {
        List<Row> earlier = new ArrayList<>();
        // LIMIT keeps the plan on the index, also if it was made while the table was empty.
        try (PreparedStatement query =
                        prepare(
                                """
                                SELECT found.key, found.payer, payee, cents, id, booked
                                FROM unnest(?, ?) AS wanted (payer, key), LATERAL (
                                  SELECT * FROM payments WHERE payer = wanted.payer AND key = wanted.key LIMIT 1) AS found
                                """,
                                column("bigint", payments, Payment::payer),
                                column("text", payments, Payment::key));
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                var payment =
                        new Payment(
                                rows.getString(1),
                                rows.getLong(2),
                                rows.getLong(3),
                                rows.getLong(4));
                earlier.add(new Row(payment, rows.getObject(5, UUID.class), rows.getBoolean(6)));
            }
        }
        return earlier;
    }

    private void write(Bookings bookings) throws SQLException {
        List<Row> rows = bookings.added();
        List<Row> booked = rows.stream().filter(Row::booked).toList();
        try (PreparedStatement statement =
                prepare(
                        """
                        WITH added AS (
                          INSERT INTO payments (payer, key, payee, cents, id, booked) SELECT * FROM unnest(?, ?, ?, ?, ?, ?)),
                        events AS (
                          INSERT INTO outbox (payer, event) SELECT * FROM unnest(?, ?))
                        UPDATE accounts SET cents = balance.cents FROM unnest(?, ?) AS balance (id, cents) WHERE accounts.id = balance.id
                        """,
                        column("bigint", rows, row -> row.payment().payer()),
                        column("text", rows, row -> row.payment().key()),
                        column("bigint", rows, row -> row.payment().payee()),
                        column("bigint", rows, row -> row.payment().cents()),
                        column("uuid", rows, Row::id),
                        column("boolean", rows, Row::booked),
                        column("bigint", booked, row -> row.payment().payer()),
                        column("text", booked, Ledger::event),
                        column("bigint", bookings.balances().entrySet(), Map.Entry::getKey),
                        column("bigint", bookings.balances().entrySet(), Map.Entry::getValue))) {
            statement.executeUpdate();
        }
    }

    private static String event(Row row) {
        Payment payment = row.payment();
        return new PaymentBooked(row.id(), payment.payer(), payment.payee(), payment.cents())
                .toJson();
    }

    private PreparedStatement prepare(String sql, Array... columns) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int index = 0; index < columns.length; index++) {
            statement.setArray(index + 1, columns[index]);
        }
        return statement;
    }

    private <T> Array column(String type, Collection<T> rows, Function<T, Object> value)
            throws SQLException {
        return connection.createArrayOf(type, rows.stream().map(value).toArray());
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
