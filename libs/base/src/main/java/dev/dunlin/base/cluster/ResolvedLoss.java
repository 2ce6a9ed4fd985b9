// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// A loss that an operator has dealt with. A node remembers it, because retention may not have seen it yet (ADR 113).
///
/// @param unixMs the time of its cause
public record ResolvedLoss(Cause cause, long unixMs) {
    /// The field of INFO that has the latest ones. Redis and Valkey lack it.
    static final String FIELD = "resolved_losses";

    public enum Cause {
        /// A [RestartLoss] whose writes were restored or given up.
        RESTART,
        /// A recovery has declared a primary lost, so its slots go on with other data, or with none.
        RECOVERY;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// {@return those that a node's INFO reports} None if the field is damaged.
    public static List<ResolvedLoss> of(Map<String, String> info) {
        String text = info.get(FIELD);
        try {
            return text == null ? List.of() : parse(text.strip());
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }

    /// {@return the losses of a text of [#encode], the oldest first}
    ///
    /// @throws IllegalArgumentException if it is damaged
    static List<ResolvedLoss> parse(String text) {
        Fields fields = Fields.parse(text);
        return Stream.of(Cause.values())
                .flatMap(cause ->
                        fields
                                .all(
                                        cause.word(),
                                        time -> new ResolvedLoss(cause, Long.parseLong(time)))
                                .stream())
                .sorted(Comparator.comparingLong(ResolvedLoss::unixMs))
                .toList();
    }

    static String encode(List<ResolvedLoss> losses) {
        var fields = new Fields();
        losses.forEach(loss -> fields.add(loss.cause.word(), loss.unixMs));
        return fields.encode();
    }
}
