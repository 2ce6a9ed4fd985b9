// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

/// One line of the audit.
record Check(String promise, boolean held, String seen) {
    static Check none(String promise, long bad, long of, String what) {
        return new Check(promise, bad == 0 && of > 0, "%,d of %,d %s".formatted(bad, of, what));
    }
}
