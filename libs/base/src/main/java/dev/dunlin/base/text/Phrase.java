// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.text;

/// Words that one of Dunlin's programs writes into a message, and by which another one recognizes it. The other one may be of another
/// release, so the words must not change, and `PhraseTest` pins them. The errors of Redis and Valkey are not here, because those
/// servers define them.
///
/// Read a message once, where it arrives. Inside one program, decide by a type.
public enum Phrase {
    /// Ends the refusal of a command that the control plane should repeat.
    TRY_AGAIN(", try again"),
    /// The same, after an instruction.
    THEN_TRY_AGAIN(", then try again"),
    SEND_TO_PRIMARY("Send the command to its primary"),
    NOT_IN_SYNC_SET("This replica is not in the in-sync set"),
    /// Refuses a forced failover, unless the caller accepts the loss.
    NO_DATA_SET("ERR This replica has no complete data set"),
    /// Begins the name of a key, at the end of an error about a migration.
    KEY(" (key '"),
    VALUE_TOO_LONG("A value is too long to be sent"),
    SLOW_TARGET_REPLICAS("Replicas of the target node"),
    FAILED_TARGET_REPLICA(" of the target node has failed"),
    /// The target of an atomic migration refuses a source that is another server.
    ONLY_FROM_OWN_KIND("of its own kind"),
    TOO_MANY_CHANGES("Too many keys"),
    TIMED_OUT_BEFORE_END("Timed out before"),
    TIMED_OUT_AT_LONG_VALUES("Timed out while"),
    /// Refuses a write in a pair of clusters.
    NO_ROLE("This shard has no role"),
    STANDBY("against a standby cluster"),
    /// `check-config` says it, and `clusterctl import` reads it.
    BAD_DIRECTIVE("Bad directive or wrong number of arguments"),
    /// In the reason of a workflow's stall.
    WARMING_UP(" warming up"),
    /// In the reason of a workflow's stall.
    RETRY(" (try "),
    /// Begins a plan's warning.
    IS_ASYNC("the cluster is async, so it can lose acknowledged writes; "),
    /// A plan's warning with one of these three says that data is given up. Journals store it.
    IS_LOST(" is lost"),
    ARE_LOST(" are lost"),
    MAY_BE_LOST(" may be lost");

    private final String words;

    Phrase(String words) {
        this.words = words;
    }

    public boolean isIn(String message) {
        return message.contains(words);
    }

    public boolean ends(String message) {
        return message.endsWith(words);
    }

    /// {@return the words}
    @Override
    public String toString() {
        return words;
    }
}
