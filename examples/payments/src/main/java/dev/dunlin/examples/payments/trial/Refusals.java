// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.service.Payment;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// Sends requests that the service must refuse, each with its own status.
final class Refusals {
    private static final int BURST = 200;

    private final List<String> wrong = new ArrayList<>();
    private int sent;

    private Refusals() {}

    static Check check() throws InterruptedException {
        var refusals = new Refusals();
        refusals.sendInvalid();
        refusals.sendUnwanted();
        return new Check(
                "bad requests get a clear 4xx",
                refusals.wrong.isEmpty(),
                refusals.wrong.isEmpty()
                        ? refusals.sent + " kinds tried"
                        : String.join("; ", refusals.wrong));
    }

    private void sendInvalid() {
        expect("no key", 400, ApiClient.post("", "{\"payer\":1,\"payee\":2,\"cents\":3}").status());
        expect("huge body", 413, ApiClient.post("key", " ".repeat(5000)).status());
        for (String body :
                List.of(
                        "",
                        "{",
                        "[1,2,3]",
                        "{\"payer\":1,\"payee\":2}",
                        "{\"payer\":1,\"payee\":1,\"cents\":3}",
                        "{\"payer\":1,\"payee\":2,\"cents\":-3}",
                        "{\"payer\":1,\"payee\":2,\"cents\":0.5}",
                        "{\"payer\":1,\"payee\":2,\"cents\":18446744073709551617}",
                        "{\"payer\":1,\"payee\":2,\"cents\":3,\"cents\":4}",
                        "{\"payer\":1,\"payee\":2,\"cents\":3,\"currency\":\"EUR\"}")) {
            expect("the body " + body, 400, ApiClient.post("key", body).status());
        }
    }

    private void sendUnwanted() throws InterruptedException {
        String key = UUID.randomUUID().toString();
        long payer = ThreadLocalRandom.current().nextLong(2, Example.ACCOUNTS);
        expect("a first payment", 201, statusOf(new Payment(key, payer, 1, 1)));
        expect("a reused key", 422, statusOf(new Payment(key, payer, 1, 2)));
        expect(
                "too little money",
                402,
                statusOf(new Payment(key + "-a", payer, 1, 4 * Example.OPENING_CENTS)));
        expect(
                "a suspicious amount",
                403,
                statusOf(new Payment(key + "-b", payer, 1, 6 * Example.OPENING_CENTS)));
        expect(
                "an unknown payee",
                404,
                statusOf(new Payment(key + "-c", payer, Example.ACCOUNTS + 1L, 1)));

        var limited = new AtomicBoolean();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int request = 0; request < BURST; request++) {
                threads.execute(() ->
                        limited.compareAndSet(
                                false,
                                ApiClient.pay(new Payment(key, payer, 1, 1)).status() == 429));
            }
        }
        expect("a burst", 429, limited.get() ? 429 : 201);
    }

    private static int statusOf(Payment payment) throws InterruptedException {
        return Load.untilFinal(ApiClient::pay, payment).status();
    }

    private void expect(String request, int wanted, int status) {
        sent++;
        if (status != wanted) {
            wrong.add("%s got %d instead of %d".formatted(request, status, wanted));
        }
    }
}
