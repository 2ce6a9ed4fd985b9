// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed path.
///
/// Thread: immutable.
public final class JsonPath {
    /// The legacy path `.`, which commands use when they get none.
    public static final JsonPath ROOT =
            new JsonPath(new Operand.Query(true, List.of()), true, true);

    private final Operand.Query query;
    private final boolean legacy;
    private final boolean redisRules;

    JsonPath(Operand.Query query, boolean legacy, boolean redisRules) {
        this.query = query;
        this.legacy = legacy;
        this.redisRules = redisRules;
    }

    /// {@return whether it asks for one bare result instead of an array}
    public boolean isLegacy() {
        return legacy;
    }

    public boolean isRoot() {
        return steps().isEmpty();
    }

    /// {@return whether it has only single names and indexes}
    public boolean isStatic() {
        return query.singular();
    }

    /// {@return whether Redis 8.8 accepts it too} It then has Redis's results where those differ from RFC 9535.
    public boolean hasRedisRules() {
        return redisRules;
    }

    /// {@return the single name at its end in UTF-8, which the caller must not change; null if there is none}
    public byte @Nullable [] lastName() {
        return !isRoot() && steps().getLast() instanceof Step.Name(byte[] name) ? name : null;
    }

    List<Step> steps() {
        return query.steps();
    }
}
