// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which writes a node's data has got, by replication offsets (ADR 72).
///
/// @param histories the present position, and then where each earlier history has ended; empty if the data belongs to none
/// @param recovered what recoveries have loaded into slots of the shard
public record DataLineage(List<LogPosition> histories, List<SlotOrigin> recovered) {
    /// The field of INFO. Redis and Valkey lack it.
    public static final String FIELD = "data_lineage";

    public static final DataLineage UNKNOWN = new DataLineage(List.of(), List.of());

    public DataLineage {
        histories = List.copyOf(histories);
        recovered = List.copyOf(recovered);
    }

    /// {@return what a node's INFO reports}
    public static DataLineage of(Map<String, String> info) {
        try {
            Fields fields = Fields.parse(info.getOrDefault(FIELD, "").strip());
            return new DataLineage(
                    fields.all("history", LogPosition::parse),
                    fields.all("recovered", SlotOrigin::parse));
        } catch (IllegalArgumentException _) {
            return UNKNOWN;
        }
    }

    /// {@return the position of the data; null without a history}
    public @Nullable LogPosition position() {
        return histories.isEmpty() ? null : positionAt(histories.getFirst().offset());
    }

    /// {@return this offset in the oldest history that has it} No other node may know a later one, which has added no write.
    public @Nullable LogPosition positionAt(long offset) {
        return histories.reversed().stream()
                .filter(end -> end.offset() >= offset)
                .findFirst()
                .map(end -> new LogPosition(end.history(), offset))
                .orElse(null);
    }

    /// {@return up to which offset the node has applied a history; -1 if that is not known}
    public long endOf(String history) {
        return histories.stream()
                .filter(end -> end.history().equals(history))
                .mapToLong(LogPosition::offset)
                .findFirst()
                .orElse(-1);
    }

    /// {@return the value of [#FIELD]}
    public String encode() {
        return new Fields()
                .addAll("history", histories, LogPosition::encode)
                .addAll("recovered", recovered, SlotOrigin::encode)
                .encode();
    }
}
