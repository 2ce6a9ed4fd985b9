// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The rules of the ledger, applied to the rows that one transaction has locked. No I/O.
final class Bookings {
    /// A row of the table of payments. A payment that was declined for lack of funds has one too, so that it stays declined.
    record Row(Payment payment, UUID id, boolean booked) {
        Reply reply() {
            return booked ? Reply.booked(id) : Reply.INSUFFICIENT_FUNDS;
        }
    }

    private record Key(long payer, String key) {
        Key(Payment payment) {
            this(payment.payer(), payment.key());
        }
    }

    private final Map<Long, Long> balances;
    private final Map<Key, Row> rows = new HashMap<>();
    private final List<Row> added = new ArrayList<>();

    /// @param earlier the rows that have the keys of this transaction's payments
    Bookings(Map<Long, Long> balances, List<Row> earlier) {
        this.balances = new HashMap<>(balances);
        earlier.forEach(row -> rows.put(new Key(row.payment), row));
    }

    Reply book(Payment payment) {
        Row earlier = rows.get(new Key(payment));
        if (earlier != null) {
            return earlier.payment.equals(payment) ? earlier.reply() : Reply.KEY_REUSED;
        }
        Long funds = balances.get(payment.payer());
        if (funds == null || !balances.containsKey(payment.payee())) {
            return Reply.UNKNOWN_ACCOUNT;
        }
        var row = new Row(payment, UUID.randomUUID(), funds >= payment.cents());
        if (row.booked) {
            balances.merge(payment.payer(), -payment.cents(), Math::addExact);
            balances.merge(payment.payee(), payment.cents(), Math::addExact);
        }
        rows.put(new Key(payment), row);
        added.add(row);
        return row.reply();
    }

    Map<Long, Long> balances() {
        return balances;
    }

    List<Row> added() {
        return added;
    }
}
