// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import com.fasterxml.jackson.annotation.JsonProperty;

/// One case at its usual size, and at ten times that.
///
/// @param linear the table says that the job grows with the data
record Growth(boolean onReplica, boolean linear, CaseResult usual, CaseResult tenfold) {
    private static final int FACTOR = 10;

    /// Cache misses and the depth of trees make the same job this much slower in larger data.
    private static final double TOLERANCE = 2.5;

    static Case tenfoldOf(Case what) {
        return what.on(what.data().resized(FACTOR * what.data().size(), what.data().keys()));
    }

    /// {@return how many times as long the judged server takes}
    @JsonProperty
    double time() {
        return tenfold.judged().median() / usual.judged().median();
    }

    /// {@return how many times as large the job is, as the table or the bytes of requests and replies tell}
    @JsonProperty
    double job() {
        return linear ? FACTOR : Math.max(1, tenfold.bytes() / usual.bytes());
    }

    /// {@return how many times as long the better peer takes; NaN without a peer}
    @JsonProperty
    double peer() {
        return time() * tenfold.ratio() / usual.ratio();
    }

    /// {@return whether the time grows clearly more than both the job and the peer's time}
    @JsonProperty
    boolean excessive() {
        return time() > TOLERANCE * (Double.isNaN(peer()) ? job() : Math.max(job(), peer()));
    }
}
