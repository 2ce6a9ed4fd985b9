// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import static dev.dunlin.benchmarks.scale.scenario.ManyClients.request;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Program;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.benchmarks.server.SelfSigned;
import dev.dunlin.formats.resp.Reply;
import java.io.IOException;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Scenarios with thousands of clients. Each checks every reply, and deletes the keys that it has written.
final class ClientWork {
    private static final int CLIENTS = 9500;
    private static final int ROUNDS = 5;
    private static final int STORED_BYTES = 20_000;
    private static final int READ_BYTES = 100;
    private static final int MESSAGE_BYTES = 30_000;
    private static final int HANDSHAKES_PER_SECOND = 200;
    private static final int CONNECTING_THREADS = 50;
    private static final int POLLS = 50;
    private static final int POLLS_PER_SECOND = 10;
    private static final int RETRY_MS_MAX = 1000;

    /// More connections than this are left over from the scenario before.
    private static final int OTHER_CLIENTS_MAX = 10;

    private interface Work {
        void run(ManyClients clients) throws IOException, InterruptedException;
    }

    private ClientWork() {}

    static void active(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        timeConnected(
                bed,
                measurement,
                clients -> {
                    for (int i = 0; i < clients.count(); i++) {
                        clients.call(i, request("SET", key(i), Keys.value(i, 0, STORED_BYTES)));
                    }
                    IntFunction<Request> read =
                            i ->
                                    request("GETRANGE", key(i), 0, READ_BYTES - 1)
                                            .expecting(Keys.value(i, 0, READ_BYTES));
                    // The node finds all requests at once, as it does after a slow command.
                    signal(bed.primary(), "STOP");
                    clients.sendAll(read);
                    signal(bed.primary(), "CONT");
                    clients.checkAll(read);
                    for (int round = 0; round < ROUNDS; round++) {
                        clients.burst(i ->
                                request("SETRANGE", key(i), 0, Keys.value(i, 0, READ_BYTES))
                                        .expecting(STORED_BYTES));
                        clients.burst(read);
                    }
                    for (int i = 0; i < clients.count(); i++) {
                        clients.call(
                                i,
                                request("GETDEL", key(i))
                                        .expecting(Keys.value(i, 0, STORED_BYTES)));
                    }
                });
    }

    static void blocked(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        String queue = Keys.named("jobs");
        timeConnected(
                bed,
                measurement,
                clients -> {
                    clients.sendAll(_ -> request("BRPOP", queue, 0));
                    Waits.until(
                            "all clients are blocked",
                            () ->
                                    bed.primary().number("clients", "blocked_clients")
                                            >= clients.count());
                    Set<String> jobs = new HashSet<>();
                    try (var producer = new ControlClient(bed.primary().port())) {
                        for (int i = 0; i < clients.count(); i++) {
                            jobs.add("job" + i);
                            producer.ask("LPUSH", queue, "job" + i);
                        }
                    }
                    for (int i = 0; i < clients.count(); i++) {
                        Reply reply = clients.read(i);
                        if (!(reply instanceof Reply.Array(var pair)
                                && pair.getLast() instanceof Reply.Bulk job
                                && jobs.remove(job.text(UTF_8)))) {
                            throw new IOException(
                                    "client " + i + " got no job of its own: " + reply.line());
                        }
                    }
                });
    }

    static void subscribed(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        timeConnected(
                bed,
                measurement,
                clients -> {
                    Request subscribe = request("SUBSCRIBE", "news");
                    clients.burst(_ -> subscribe);
                    try (var publisher = bed.cluster.pipeline(false)) {
                        for (int round = 0; round < ROUNDS; round++) {
                            byte[] message = Keys.value(round, 0, MESSAGE_BYTES);
                            publisher.send(
                                    List.of(
                                            request("PUBLISH", "news", message)
                                                    .expecting(clients.count())));
                            clients.checkAll(
                                    _ -> subscribe.expecting(List.of("message", "news", message)));
                        }
                        publisher.finish();
                    }
                });
    }

    static void connectionPerRequest(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        int count = prepare(bed, measurement);
        int port = bed.primary().port();
        try (var clients = new ManyClients()) {
            measurement.time(
                    bed,
                    () ->
                            Waits.inParallel(
                                    CONNECTING_THREADS,
                                    thread -> {
                                        for (int i = thread; i < count; i += CONNECTING_THREADS) {
                                            for (Request request : List.of(store(i), take(i))) {
                                                clients.connect(thread, new Socket(), port);
                                                clients.call(thread, request);
                                            }
                                        }
                                    }));
        }
        bed.compare();
    }

    static void exporter(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        List<Request> poll =
                List.of(
                        request("INFO", "ALL"),
                        request("CONFIG", "GET", "*"),
                        request("CLUSTER", "INFO"),
                        request("SLOWLOG", "LEN"),
                        request("LATENCY", "LATEST"));
        timeConnected(
                bed,
                measurement,
                clients -> {
                    var pace = new Pace(POLLS_PER_SECOND);
                    for (int i = 0; i < POLLS; i++) {
                        pace.await(1);
                        for (Request request : poll) {
                            clients.call(0, request);
                        }
                    }
                });
    }

    static void tls(Testbed bed, Measurement measurement) throws IOException, InterruptedException {
        int count = prepare(bed, measurement);
        int port = bed.sandbox.freePort();
        SSLSocketFactory sockets = serveTls(bed, port, SelfSigned.Kind.EC);
        var pace = new Pace(HANDSHAKES_PER_SECOND);
        try (var clients = new ManyClients()) {
            measurement.time(
                    bed,
                    () -> {
                        Waits.inParallel(
                                CONNECTING_THREADS,
                                thread -> {
                                    for (int i = thread; i < count; i += CONNECTING_THREADS) {
                                        pace.await(1);
                                        connectWithTls(clients, i, sockets, port);
                                        clients.call(i, store(i));
                                    }
                                });
                        clients.burst(ClientWork::take);
                    });
        }
        bed.compare();
    }

    /// As after a failover, the node knows none of the clients' sessions. No client tries twice.
    static void tlsReconnect(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        int count = prepare(bed, measurement);
        int port = bed.sandbox.freePort();
        SSLSocketFactory sockets = serveTls(bed, port, SelfSigned.Kind.RSA);
        try (var clients = new ManyClients()) {
            clients.connectAll(count, bed.primary().port());
            clients.burst(ClientWork::store);
            measurement.time(
                    bed,
                    () ->
                            Waits.inParallel(
                                    count,
                                    i -> {
                                        connectWithTls(clients, i, sockets, port);
                                        clients.call(i, take(i));
                                    }));
            clients.burst(_ -> request("PING"));
        }
        bed.compare();
    }

    private static SSLSocketFactory serveTls(Testbed bed, int port, SelfSigned.Kind kind)
            throws IOException {
        var certificate = new SelfSigned(bed.primary().directory(), kind);
        try (var control = new ControlClient(bed.primary().port())) {
            certificate.serve(control, port);
        }
        return certificate.clientSockets();
    }

    private static void connectWithTls(
            ManyClients clients, int number, SSLSocketFactory sockets, int port)
            throws IOException {
        var socket = (SSLSocket) sockets.createSocket();
        clients.connect(number, socket, port);
        socket.startHandshake();
        // The next client must not resume this session.
        socket.getSession().invalidate();
    }

    static void reconnect(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        int count = prepare(bed, measurement);
        Pod replica = bed.cluster.replicas().getFirst();
        try (var clients = new ManyClients()) {
            clients.connectAll(count, bed.primary().port());
            clients.burst(ClientWork::store);
            ClusterWork.timeFailover(
                    bed,
                    measurement,
                    () -> {
                        Waits.until(replica + " has taken over", replica::isPrimary);
                        Waits.inParallel(
                                count,
                                i -> {
                                    clients.connect(i, new Socket(), replica.port());
                                    callAfterOutage(clients, i, take(i));
                                });
                    });
        }
    }

    private static void callAfterOutage(ManyClients clients, int number, Request request)
            throws IOException, InterruptedException {
        while (true) {
            clients.send(number, request);
            Reply reply = clients.read(number);
            if (!(reply instanceof Reply.Failure(var error)
                    && Disruption.OUTAGE.explains(error.split(" ", 2)[0]))) {
                request.check(reply);
                return;
            }
            Thread.sleep(ThreadLocalRandom.current().nextInt(RETRY_MS_MAX));
        }
    }

    private static void timeConnected(Testbed bed, Measurement measurement, Work work)
            throws IOException, InterruptedException {
        try (var clients = new ManyClients()) {
            clients.connectAll(prepare(bed, measurement), bed.primary().port());
            measurement.time(bed, () -> work.run(clients));
            // No client may have been disconnected.
            clients.burst(_ -> request("PING"));
        }
        bed.compare();
    }

    /// {@return the number of clients}
    private static int prepare(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        Waits.until(
                "earlier clients have left",
                () -> bed.primary().number("clients", "connected_clients") <= OTHER_CLIENTS_MAX);
        bed.prepare(1);
        measurement.count("clients", bed.scaled(CLIENTS));
        return bed.scaled(CLIENTS);
    }

    private static void signal(Pod pod, String signal) throws IOException, InterruptedException {
        Program.run("sh", "-c", "kill -" + signal + " " + pod.pid());
    }

    private static Request store(int client) {
        return request("SET", key(client), Keys.value(client, 0, READ_BYTES));
    }

    private static Request take(int client) {
        return request("GETDEL", key(client)).expecting(Keys.value(client, 0, READ_BYTES));
    }

    private static String key(int client) {
        return Keys.named("client" + client);
    }
}
