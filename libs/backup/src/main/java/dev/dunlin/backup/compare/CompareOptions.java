// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.load.model.KeyPattern;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What a comparison reads, how fast, and what it tolerates.
///
/// @param database the only database of the source, which is compared with database 0 of the copy; null for all
/// @param keys null for all
/// @param settle for how long a difference must stay the same
/// @param limit how many differences end the comparison, and how many findings of each outcome are listed
/// @param bytesPerSecond of both sides together
/// @param wholeBytesMax the largest value that is read, of the types that cannot be read in parts
public record CompareOptions(
        @Nullable Integer database,
        @Nullable KeyPattern keys,
        long ttlToleranceMs,
        Duration settle,
        int limit,
        long keysPerSecond,
        long bytesPerSecond,
        long wholeBytesMax) {}
