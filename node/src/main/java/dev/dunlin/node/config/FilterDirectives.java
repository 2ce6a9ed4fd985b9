// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.integer;

import java.math.BigDecimal;
import java.util.List;

/// The directives of RedisBloom: what a filter is like if its command does not say.
public final class FilterDirectives {
    private static final int CAPACITY_MAX = 1 << 30;

    // spotless:off
    private static final Topic FILTERS = new Topic("New Bloom filters and cuckoo filters");

    public static final Setting<Double> BLOOM_ERROR_RATE = FILTERS.mutable("bf-error-rate", rate(), 0.01,
            "false positive rate of a Bloom filter");
    public static final Setting<Integer> BLOOM_CAPACITY = FILTERS.mutable("bf-initial-size", integer(1, CAPACITY_MAX), 100,
            "items that a Bloom filter holds before it grows");
    public static final Setting<Integer> BLOOM_EXPANSION = FILTERS.mutable("bf-expansion-factor", integer(0, 32_768), 2,
            "how many times as large each further part of a Bloom filter is; 0 for a filter that does not grow");
    public static final Setting<Integer> CUCKOO_CAPACITY = FILTERS.mutable("cf-initial-size", integer(2, CAPACITY_MAX), 1024,
            "items that a cuckoo filter holds before it grows, and at least two buckets");
    public static final Setting<Integer> CUCKOO_BUCKET_SIZE = FILTERS.mutable("cf-bucket-size", integer(1, 255), 2,
            "items in each bucket of a cuckoo filter");
    public static final Setting<Integer> CUCKOO_ITERATIONS = FILTERS.mutable("cf-max-iterations", integer(1, 65_535), 20,
            "items that a cuckoo filter moves for a new one before it grows");
    public static final Setting<Integer> CUCKOO_EXPANSION = FILTERS.mutable("cf-expansion-factor", integer(0, 32_768), 1,
            "how many times as large each further part of a cuckoo filter is; 0 for a filter that does not grow");
    public static final Setting<Integer> CUCKOO_PARTS_MAX = FILTERS.mutable("cf-max-expansions", integer(1, 65_535), 32,
            "parts from which a cuckoo filter takes no more items");
    // spotless:on

    private FilterDirectives() {}

    static List<Topic> topics() {
        return List.of(FILTERS);
    }

    private static SettingType<Double> rate() {
        return new SettingTypes.Single<>(
                "above 0 and below 1",
                word -> {
                    double rate =
                            word.matches("[0-9]*\\.?[0-9]+([eE]-?[0-9]+)?")
                                    ? Double.parseDouble(word)
                                    : 0;
                    if (rate <= 0 || rate >= 1) {
                        throw new IllegalArgumentException("argument must be above 0 and below 1");
                    }
                    return rate;
                },
                rate -> BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString());
    }
}
