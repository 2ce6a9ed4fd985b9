// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

/// The reply to a [ClusterCommand].
public sealed interface CommandResult {
    /// `+OK`.
    record Ok() implements CommandResult {}

    /// An integer reply.
    record Count(long value) implements CommandResult {}

    /// A simple string other than `OK`.
    record Text(String text) implements CommandResult {}

    /// An error: the line after `-`, byte-equal to Redis's.
    ///
    /// @param asksForRelease whether the command may succeed once the lossless primaries have released its node
    record Refused(String text, boolean asksForRelease) implements CommandResult {
        public Refused(String text) {
            this(text, false);
        }
    }

    /// The answer to a command that would move a slot of a lossless shard without its record.
    Refused ONLY_WHOLE_SLOTS =
            error("In lossless mode, slots change their owner only by CLUSTER MIGRATESLOTS");

    /// The shared instance of [Ok].
    Ok OK = new Ok();

    /// {@return an error with the code `ERR`}
    static Refused error(String text) {
        return new Refused("ERR " + text);
    }
}
