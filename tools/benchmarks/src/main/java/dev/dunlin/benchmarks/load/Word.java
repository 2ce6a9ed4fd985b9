// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

/// One word of a request as it is sent over and over: fixed, or with digits that change each time.
sealed interface Word {
    /// Always the same.
    record Text(String text) implements Word {}

    /// A value of the workload's length.
    enum Value implements Word {
        VALUE,
        /// One of [Documents].
        DOCUMENT
    }

    /// A prefix and the next number in twelve digits.
    record Digits(String prefix) implements Word {}

    /// A prefix and a tenth of the next number in twelve digits; its last digit goes to the [LastDigit] that follows.
    record TenthOfNumber(String prefix) implements Word {}

    /// A prefix and the last digit of the number before.
    record LastDigit(String prefix) implements Word {}

    /// The id of ONCE SEQ. Each request of a pipeline has a session of its own, whose number rises with each batch.
    record Sequence() implements Word {}

    static Word text(String text) {
        return new Text(text);
    }

    static Word number(String prefix) {
        return new Digits(prefix);
    }
}
