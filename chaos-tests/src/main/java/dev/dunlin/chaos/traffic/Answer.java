// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What became of a [Request].
///
/// @param index of its invocation in the history
/// @param unknown whether it may or may not be part of the data
/// @param result null for nil, and unless the request succeeded
/// @param refusal why the node may not be the right one for the next request; empty if it is
public record Answer(
        long index, boolean isOk, boolean unknown, @Nullable String result, String refusal) {
    /// {@return the result, if there is one and the connection is still the same}
    public Optional<String> value() {
        return Optional.ofNullable(result).filter(_ -> refusal.isEmpty());
    }
}
