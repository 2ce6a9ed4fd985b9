// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/// Where the parts listen, and what the ledger starts with. The script `payments` uses the same ports.
public final class Example {
    public static final String HOST = "127.0.0.1";
    public static final int HTTP_PORT = Integer.getInteger("payments.port", 7600);
    public static final String KAFKA = HOST + ":" + (HTTP_PORT + 2);
    public static final int DUNLIN_PORT = HTTP_PORT + 5;
    public static final String TOPIC = "payments";
    public static final int ACCOUNTS = 100_000;
    public static final long OPENING_CENTS = 1_000_000;

    private Example() {}

    public static Connection connectToLedger() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/postgres?user=payments&socketTimeout=60"
                        .formatted(HOST, HTTP_PORT + 1));
    }
}
