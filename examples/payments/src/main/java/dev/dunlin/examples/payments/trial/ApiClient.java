// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.service.Payment;
import dev.dunlin.examples.payments.service.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/// Calls the service over kept-alive connections. Thread: any.
final class ApiClient {
    private static final URI PAYMENTS =
            URI.create("http://" + Example.HOST + ":" + Example.HTTP_PORT + "/payments");
    private static final int TIMEOUT_MS = 30_000;

    static {
        System.setProperty("http.maxConnections", Integer.toString(Load.CLIENTS));
    }

    private ApiClient() {}

    static Reply pay(Payment payment) {
        return post(
                payment.key(),
                "{\"payer\":"
                        + payment.payer()
                        + ",\"payee\":"
                        + payment.payee()
                        + ",\"cents\":"
                        + payment.cents()
                        + "}");
    }

    /// A broken connection counts as status 503: the outcome is unknown.
    static Reply post(String key, String body) {
        try {
            var request = (HttpURLConnection) PAYMENTS.toURL().openConnection();
            request.setConnectTimeout(TIMEOUT_MS);
            request.setReadTimeout(TIMEOUT_MS);
            request.setRequestProperty("Idempotency-Key", key);
            request.setRequestProperty("Content-Type", "application/json");
            request.setDoOutput(true);
            request.getOutputStream().write(body.getBytes(UTF_8));
            int status = request.getResponseCode();
            try (InputStream in =
                    status < 400 ? request.getInputStream() : request.getErrorStream()) {
                byte[] reply = in == null ? new byte[0] : in.readAllBytes();
                if (reply.length != request.getContentLength()) {
                    throw new IOException("the reply is incomplete");
                }
                return new Reply(status, new String(reply, UTF_8));
            }
        } catch (IOException e) {
            return new Reply(503, e.toString());
        }
    }
}
