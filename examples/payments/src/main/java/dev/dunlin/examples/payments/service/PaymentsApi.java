// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `POST /payments`. Thread: a virtual thread for each request.
final class PaymentsApi implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PaymentsApi.class);
    private static final int BODY_BYTES_MAX = 4096;

    private final Admission admission;
    private final LedgerQueue ledger;
    private final AtomicLong warnedAtSecond = new AtomicLong();

    PaymentsApi(Admission admission, LedgerQueue ledger) {
        this.admission = admission;
        this.ledger = ledger;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Reply reply = answer(exchange);
            byte[] body = reply.json().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            if (reply.isTemporary()) {
                exchange.getResponseHeaders().set("Retry-After", "1");
            }
            exchange.sendResponseHeaders(reply.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Reply answer(HttpExchange exchange) throws IOException {
        if (!exchange.getRequestURI().getPath().equals("/payments")) {
            return Reply.error(404, "use POST /payments");
        }
        if (!exchange.getRequestMethod().equals("POST")) {
            exchange.getResponseHeaders().set("Allow", "POST");
            return Reply.error(405, "use POST /payments");
        }
        byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            return Reply.error(413, "the body may have at most " + BODY_BYTES_MAX + " bytes");
        }
        Payment payment;
        try {
            payment = Payment.parse(exchange.getRequestHeaders().getFirst("Idempotency-Key"), body);
        } catch (IllegalArgumentException e) {
            return Reply.error(400, String.valueOf(e.getMessage()));
        }
        return pay(payment);
    }

    private Reply pay(Payment payment) {
        Optional<Reply> early;
        try {
            early = admission.admit(payment);
        } catch (RedisException e) {
            long second = Instant.now().getEpochSecond();
            if (warnedAtSecond.getAndSet(second) != second) {
                LOG.warn("refusing payments (logged once a second): {}", e.toString());
            }
            return Reply.UNAVAILABLE;
        }
        if (early.isPresent()) {
            return early.get();
        }
        Reply reply = ledger.book(payment);
        if (!reply.isTemporary()) {
            admission.remember(payment, reply);
        }
        return reply;
    }
}
