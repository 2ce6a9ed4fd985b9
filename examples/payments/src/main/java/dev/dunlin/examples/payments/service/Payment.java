// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A valid request. An idempotency key belongs to its payer, so two payers can use the same one.
public record Payment(String key, long payer, long payee, long cents) {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9_.:-]{1,100}");
    private static final long NUMBER_MAX = 1_000_000_000_000L;
    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    /// @throws IllegalArgumentException with a message for the client
    static Payment parse(@Nullable String key, byte[] body) {
        if (key == null || !KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "send the header Idempotency-Key, with 1 to 100 letters, digits or _.:-");
        }
        JsonNode fields;
        try {
            fields = JSON.readTree(body);
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is not valid JSON", e);
        }
        var payment =
                new Payment(
                        key,
                        number(fields, "payer"),
                        number(fields, "payee"),
                        number(fields, "cents"));
        if (fields.size() > 3) {
            throw new IllegalArgumentException("send only the fields payer, payee and cents");
        }
        if (payment.payer == payment.payee) {
            throw new IllegalArgumentException("payer and payee must differ");
        }
        return payment;
    }

    private static long number(JsonNode fields, String name) {
        JsonNode field = fields.path(name);
        if (!field.isIntegralNumber()
                || !field.canConvertToLong()
                || field.asLong() < 1
                || field.asLong() > NUMBER_MAX) {
            throw new IllegalArgumentException(
                    name + " must be an integer from 1 to " + NUMBER_MAX);
        }
        return field.asLong();
    }
}
