// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;

/// What the errors of ONCE prove about one attempt.
final class OnceErrors {
    private OnceErrors() {}

    /// {@return the outcome} An error that no resend would change is the request's answer, so its code becomes the result that is judged.
    static Outcome interpreted(Outcome outcome) {
        if (!(outcome instanceof Outcome.Info(String reason))) {
            return outcome;
        }
        String code = reason.split(" ", 2)[0];
        return switch (code) {
            case "IDAHEAD", "NORECEIPTS" -> new Outcome.Fail(reason);
            case "RECEIPTGONE", "NOTRUN", "HASRUN", "IDREUSED" ->
                    new Outcome.Ok(new Reply.Simple(code));
            default -> outcome;
        };
    }
}
