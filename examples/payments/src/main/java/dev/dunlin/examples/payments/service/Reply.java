// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.UUID;

/// An HTTP status with a JSON body.
public record Reply(int status, String json) {
    static final Reply INSUFFICIENT_FUNDS = error(402, "the payer's balance is too low");
    static final Reply SUSPICIOUS =
            error(403, "the payer has paid too often or too much within a minute");
    static final Reply UNKNOWN_ACCOUNT = error(404, "the payer or the payee has no account");
    static final Reply IN_PROGRESS =
            error(
                    409,
                    "a request with this Idempotency-Key is in progress; send it again in a second");
    static final Reply KEY_REUSED =
            error(
                    422,
                    "this Idempotency-Key was used with another body; use a new key for a new payment");
    static final Reply RATE_LIMITED =
            error(429, "the payer sends too many requests; send it again in a second");
    static final Reply UNAVAILABLE =
            error(503, "the outcome is unknown; send it again with the same Idempotency-Key");

    public static Reply booked(UUID id) {
        return new Reply(
                201, JsonNodeFactory.instance.objectNode().put("id", id.toString()).toString());
    }

    static Reply error(int status, String message) {
        return new Reply(
                status, JsonNodeFactory.instance.objectNode().put("error", message).toString());
    }

    static Reply decode(String stored) {
        return new Reply(Integer.parseInt(stored, 0, 3, 10), stored.substring(3));
    }

    String encode() {
        return status + json;
    }

    /// {@return whether the same request may get another reply in a moment}
    public boolean isTemporary() {
        return status == 409 || status == 429 || status == 503;
    }
}
