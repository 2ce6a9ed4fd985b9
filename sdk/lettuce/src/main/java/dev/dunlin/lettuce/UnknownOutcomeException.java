// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.RedisException;

/// A write may have run or not, and the client has stopped asking. The cause is the last failure.
///
/// If the id is your own, you can repeat the call with it. Otherwise, read the data before you repeat the write.
public final class UnknownOutcomeException extends RedisException {
    private final String id;

    UnknownOutcomeException(String id, Throwable cause) {
        super(
                "The write with the id %s may have run, so check its keys before you repeat it: %s"
                        .formatted(id, cause.getMessage()),
                cause);
        this.id = id;
    }

    /// {@return the id that you gave, or else `session:number:unix-ms`}
    public String id() {
        return id;
    }
}
