// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.List;

/// What the search for a linearization concluded.
public sealed interface CheckResult {
    record Valid() implements CheckResult {}

    /// The witness is short and can be understood by itself.
    record Invalid(List<Violation> witness) implements CheckResult {}

    /// The search could not decide. Never counts as valid.
    record Unknown(String reason) implements CheckResult {}
}
