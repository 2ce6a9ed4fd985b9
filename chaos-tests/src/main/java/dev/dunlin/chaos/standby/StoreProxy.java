// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.nemesis.Fault;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stands before an S3 server on loopback, and delays, fails and drops replies. A connection carries one request.
///
/// Thread: any. Each connection has its own.
final class StoreProxy implements AutoCloseable {
    private static final int HEAD_BYTES_MAX = 64 << 10;
    private static final int BODY_BYTES_MAX = 64 << 20;
    private static final int TIMEOUT_MS = 120_000;
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,9})$");

    /// What happens to a request. Only with `FAIL` does the server not get it.
    enum Treatment {
        PASS,
        DELAY,
        FAIL,
        DROP_REPLY,
        CUT_REPLY;

        /// One request in ten gets a fault.
        static Treatment draw(Random random) {
            return random.nextInt(10) > 0 ? PASS : values()[random.nextInt(1, values().length)];
        }
    }

    private final int serverPort;
    private final Supplier<Treatment> treatments;
    private final BiConsumer<String, byte[]> stored;
    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<Treatment, Integer> counts = new ConcurrentHashMap<>();
    private volatile boolean down;

    /// @param stored is told the path and the body of each PUT that the server has accepted
    StoreProxy(int serverPort, Supplier<Treatment> treatments, BiConsumer<String, byte[]> stored) {
        this.serverPort = serverPort;
        this.treatments = treatments;
        this.stored = stored;
        try {
            listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new HarnessException("cannot listen before the S3 server", e);
        }
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /// {@return how many requests have had each treatment}
    Map<Treatment, Integer> counts() {
        return new TreeMap<>(counts);
    }

    Fault outage() {
        return Fault.alwaysEffective(
                "store-outage",
                "-",
                "every request gets 503",
                () -> down = true,
                () -> down = false);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new HarnessException("the proxy of the S3 server has failed", e);
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setSoTimeout(TIMEOUT_MS);
            var in = new BufferedInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            String head = readHead(in);
            if (head.toLowerCase(Locale.ROOT).contains("\nexpect: 100-continue")) {
                out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
            }
            Matcher length = LENGTH.matcher(head);
            int bytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
            byte[] body = in.readNBytes(Math.min(bytes, BODY_BYTES_MAX));
            if (body.length < bytes) {
                return;
            }
            Treatment treatment = down ? Treatment.FAIL : treatments.get();
            counts.merge(treatment, 1, Integer::sum);
            byte[] reply = treatment == Treatment.FAIL ? failure() : forward(head, body);
            if (treatment == Treatment.DELAY) {
                Thread.sleep(DELAY);
            }
            if (treatment != Treatment.DROP_REPLY) {
                out.write(
                        reply,
                        0,
                        treatment == Treatment.CUT_REPLY ? reply.length / 2 : reply.length);
            }
        } catch (IOException | InterruptedException _) {
            // That ends only this connection, which the client must cope with.
        }
    }

    /// {@return the request line and the headers, without the empty line}
    private static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_BYTES_MAX) {
                throw new EOFException("the headers do not end");
            }
            head.append((char) next);
        }
        return head.substring(0, head.length() - 2);
    }

    /// The signed headers must stay as they are, which no HTTP client allows.
    private byte[] forward(String head, byte[] body) throws IOException {
        String closing =
                head.replaceAll("(?im)^(connection|expect):.*\r\n", "")
                        + "Connection: close\r\n\r\n";
        try (var server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            server.setSoTimeout(TIMEOUT_MS);
            server.setTcpNoDelay(true);
            server.getOutputStream().write(closing.getBytes(ISO_8859_1));
            byte[] reply = exchange(server, body);
            if (head.startsWith("PUT ")
                    && new String(reply, ISO_8859_1).startsWith("HTTP/1.1 200")) {
                stored.accept(head.split("[ ?]", 3)[1], body);
            }
            return reply;
        }
    }

    /// A server that refuses a request may reset the connection instead of reading the body. Its reply still counts.
    private static byte[] exchange(Socket server, byte[] body) throws IOException {
        try {
            server.getOutputStream().write(body);
        } catch (SocketException _) {
            // The reply says why.
        }
        var reply = new ByteArrayOutputStream();
        try {
            server.getInputStream().transferTo(reply);
        } catch (SocketException e) {
            if (reply.size() == 0) {
                throw e;
            }
        }
        return reply.toByteArray();
    }

    private static byte[] failure() {
        String body = "<Error><Code>ServiceUnavailable</Code><Message>injected</Message></Error>";
        return "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(body.length(), body)
                .getBytes(ISO_8859_1);
    }

    @Override
    public void close() {
        try (listener) {
            threads.shutdownNow();
        } catch (IOException e) {
            throw new HarnessException("cannot close the proxy of the S3 server", e);
        }
    }
}
