// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Pipeline;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.pod.Waits;
import dev.dunlin.benchmarks.server.ControlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs loads together, and knows the data that they must leave.
///
/// Thread: the scenario's. In [#run], each client has a thread of its own.
public final class Crowd {
    /// A request or its reply has about 1 MB, or one larger item.
    private static final int REQUESTS_PER_BATCH = 4;

    /// How a node says that a reply would be above its limit.
    private static final Pattern TOO_LARGE = Pattern.compile("ERR the reply takes more than .*");

    private record Part(Load load, Workload workload) {}

    private record Client(Part part, int number) {}

    private final List<Part> parts = new ArrayList<>();
    private final Set<Client> unserved = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> longestRoundsMs = new ConcurrentHashMap<>();
    private final AtomicInteger refusals = new AtomicInteger();

    /// Writes the data of the loads to the server at `port`.
    public void add(List<Load> loads, int port) throws IOException {
        try (var control = new ControlClient(port);
                var pipeline = new Pipeline(_ -> port, false)) {
            boolean json = control.knows("json.set");
            for (Load load : loads) {
                parts.add(new Part(load, workload(load, json)));
                send(pipeline, parts.getLast().workload.create());
            }
        }
    }

    /// Runs all clients to their end.
    ///
    /// @param limit a client that needs longer is stopped
    /// @param replyBytesMax a server may refuse to read a larger hash, but must keep the connection
    /// @param errors gets, at once and from any thread, the kind of each client that was not served, and the reason
    public void run(int port, Duration limit, long replyBytesMax, BiConsumer<String, String> errors)
            throws IOException, InterruptedException {
        List<Client> clients = new ArrayList<>();
        for (Part part : parts) {
            for (int number = 0; number < part.load.clients(); number++) {
                clients.add(new Client(part, number));
            }
        }
        Waits.inParallel(
                clients.size(),
                i -> {
                    Client client = clients.get(i);
                    try {
                        Waits.within(limit, () -> work(client, port, replyBytesMax));
                    } catch (IOException e) {
                        unserved.add(client);
                        errors.accept(
                                client.part.load.kind().label(), String.valueOf(e.getMessage()));
                    }
                });
    }

    /// Sends the writes of the clients that were not served, so that the data is known again. It may be repeated.
    ///
    /// @return how many popped jobs have reached no worker
    public int settle(int port) throws IOException {
        try (var pipeline = new Pipeline(_ -> port, false)) {
            for (Client client : unserved) {
                send(pipeline, client.part.workload.complete(client.number));
            }
        }
        int lost = 0;
        try (var control = new ControlClient(port)) {
            for (Part part : parts) {
                lost += part.workload.countLost(control);
            }
        }
        return lost;
    }

    /// Reads all data of the loads, after [#settle].
    ///
    /// @throws IOException with the first difference
    public void compare(Pipeline servers) throws IOException {
        for (Part part : parts) {
            send(servers, part.workload.read());
        }
    }

    public int keys() {
        return parts.stream().mapToInt(part -> part.workload.keys()).sum();
    }

    /// {@return the longest round of the fast clients and of the batches, by the name of their load}
    public Map<String, Long> longestRoundsMs() {
        return Map.copyOf(longestRoundsMs);
    }

    /// {@return how many reads were refused because their reply was too large}
    public int refusals() {
        return refusals.get();
    }

    private void work(Client client, int port, long replyBytesMax)
            throws IOException, InterruptedException {
        Load load = client.part.load;
        Load.Timing timing = load.timing();
        Thread.sleep(timing.startMs() + (long) timing.spreadMs() * client.number / load.clients());
        try (var connection = new CrowdClient(load, port)) {
            for (int round = 0; round < load.rounds(); round++) {
                Thread.sleep(round == 0 ? 0 : timing.gapMs());
                try {
                    exchange(client, connection, round);
                } catch (CrowdClient.Refusal e) {
                    if (load.kind() != Load.Kind.SLOW
                            || client.part.workload.replyBytes(client.number) <= replyBytesMax
                            || !TOO_LARGE.matcher(String.valueOf(e.getMessage())).matches()) {
                        throw e;
                    }
                    connection.exchange(() -> Stream.of(Items.command("PING")), 0);
                    refusals.incrementAndGet();
                }
            }
        }
    }

    private void exchange(Client client, CrowdClient connection, int round)
            throws IOException, InterruptedException {
        Workload workload = client.part.workload;
        long startNanos = System.nanoTime();
        try {
            List<Integer> numbers =
                    connection.exchange(
                            () -> workload.requests(client.number, round),
                            workload.replyBytes(client.number));
            workload.delivered(numbers);
        } finally {
            Load.Kind kind = client.part.load.kind();
            if (kind == Load.Kind.FAST || kind == Load.Kind.BATCHES) {
                long roundMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
                longestRoundsMs.merge(kind.label(), roundMs, Math::max);
            }
        }
    }

    private static Workload workload(Load load, boolean json) {
        var items = new Items(load);
        return switch (load.kind()) {
            case FAST -> new StringWorkloads.Fast(items);
            case EXPORT, PAUSED -> new StringWorkloads.Reads(load, items);
            case PIPELINE -> new StringWorkloads.ReadsAndWrites(load, items);
            case TRANSACTION -> new StringWorkloads.Renewals(load, items);
            case UPLOAD, BURST -> new StringWorkloads.Uploads(items);
            case BATCHES -> new StringWorkloads.Batches(load, new StringWorkloads.Uploads(items));
            case HEAP -> new StringWorkloads.Decodes(items);
            case DOCUMENTS -> new StringWorkloads.Documents(load, items, json);
            case SLOW -> new CollectionWorkloads.HashReads(items);
            case REPLACE -> new CollectionWorkloads.Replacements(load, items);
            case TRIM -> new CollectionWorkloads.Trims(load, items);
            case POP -> new Jobs(load, load.itemBytes());
            case CLAIM_SCRIPT, CLAIM_MULTI -> new Claims(load);
        };
    }

    private static void send(Pipeline pipeline, Stream<Request> requests) throws IOException {
        List<Request> batch = new ArrayList<>();
        for (Iterator<Request> each = requests.iterator(); each.hasNext(); ) {
            batch.add(each.next());
            if (batch.size() == REQUESTS_PER_BATCH || !each.hasNext()) {
                pipeline.send(List.copyOf(batch));
                batch.clear();
            }
        }
        pipeline.finish();
    }
}
