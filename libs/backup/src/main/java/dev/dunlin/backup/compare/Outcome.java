// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

/// What a comparison has found out about a key.
public enum Outcome {
    EQUAL,
    DIFFERENT,
    /// The key kept changing, or one side lags, or its value cannot be compared.
    UNDECIDED,
    /// It differs only as healthy copies of Redis and Valkey do.
    TOLERATED
}
