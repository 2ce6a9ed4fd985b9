// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.util.UUID;

/// The event of one payment. It can arrive more than once, so consumers skip ids that they have seen.
public record PaymentBooked(UUID id, long payer, long payee, long cents) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public static PaymentBooked parse(String json) {
        try {
            return JSON.readValue(json, PaymentBooked.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("not a payment event: " + json, e);
        }
    }

    public String toJson() {
        return JSON.valueToTree(this).toString();
    }
}
