// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import java.util.Random;

/// The JSON documents of the benchmarks: an order with as many items as fit.
///
/// Its member `version` comes last, so a server that scans the document for it pays for its size.
public final class Documents {
    private static final String HEAD =
            """
            {"id":48213,"customer":{"name":"Ada Lovelace","email":"ada@example.com"},"paid":true,"coupon":null,\
            "total":149.95,"labels":["gift","express"],"items":[\
            """;
    private static final String NOTE = "],\"note\":\"";
    private static final String TAIL = "\",\"version\":1}";

    private Documents() {}

    /// {@return a document of exactly this length, which is at least 200}
    static String order(int bytes) {
        return order(bytes, bytes);
    }

    /// {@return the same with other items for each seed}
    public static String order(int bytes, long seed) {
        var random = new Random(seed);
        var text = new StringBuilder(HEAD);
        int room = bytes - NOTE.length() - TAIL.length();
        for (String next = item(random);
                text.length() + next.length() <= room;
                next = "," + item(random)) {
            text.append(next);
        }
        return text + NOTE + "x".repeat(room - text.length()) + TAIL;
    }

    private static String item(Random random) {
        return """
        {"sku":"SKU-%s","title":"Article %s","price":%s.%s,"quantity":%s,"inStock":%s,"tags":["t%s","sale"]}\
        """
                .formatted(
                        random.nextInt(1_000_000),
                        Long.toString(random.nextLong(1L << 50), 36),
                        random.nextInt(500),
                        random.nextInt(10, 100),
                        random.nextInt(1, 10),
                        random.nextBoolean(),
                        random.nextInt(100));
    }
}
