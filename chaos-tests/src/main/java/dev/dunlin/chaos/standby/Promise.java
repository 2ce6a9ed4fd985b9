// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.run.Claim;

/// What the experiments with two regions judge.
enum Promise {
    PREFIX(Claim.Status.BROKEN, "each complete slot is a prefix of its source's history"),
    EQUAL(Claim.Status.BROKEN, "in the end the standby equals its source"),
    RESTORE(Claim.Status.BROKEN, "exactly the times that the archive offers can be restored"),
    SWITCHOVER(
            Claim.Status.BROKEN, "a switchover loses no write, and never has two active clusters"),
    STOPS(Claim.Status.BROKEN, "each stop of more than a minute is a finding of check"),
    PAUSE(Claim.Status.LATE, "a switchover without faults pauses writes for at most 2 s"),
    COVERAGE(Claim.Status.LATE, "the archive offers at least half of the time that it keeps"),
    RETENTION(Claim.Status.LATE, "retention deletes old bases and their log"),
    UNATTENDED(Claim.Status.LATE, "followers need no operator unless their source has lost writes"),
    EFFECT(Claim.Status.BLIND, "the faults have had their effect");

    /// The status of a claim that is violated.
    final Claim.Status violated;

    final String text;

    Promise(Claim.Status violated, String text) {
        this.violated = violated;
        this.text = text;
    }
}
