// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.Workers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// One client that sends its script in pipelines of random length, until it is stopped or the node is gone. Each pipeline is one
/// operation of the history.
///
/// Without pipelining it repeats a refused operation. If the node carried that out all the same, it takes effect twice, which shows in the data.
///
/// Thread: its worker's.
final class Writer implements Workers.Body {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofMillis(3);

    private final Script script;
    private final Ledger ledger;
    private final RunContext run;
    private final ChaosNode node;
    private final ScriptedWrites.Load load;
    private final Map<String, Integer> refusals;
    private final SplittableRandom random;
    private final int process;
    private final ByteArrayOutputStream requests = new ByteArrayOutputStream();

    /// @param refusals counts each error reply; shared between threads
    Writer(
            RunContext run,
            Script script,
            Ledger ledger,
            ScriptedWrites.Load load,
            Map<String, Integer> refusals) {
        this.run = run;
        this.script = script;
        this.ledger = ledger;
        this.load = load;
        this.refusals = refusals;
        node = run.cluster().nodes().getFirst();
        random = run.random().split();
        process = run.recorder().newProcess();
    }

    @Override
    public void run(BooleanSupplier stopped) {
        // The ledger has every operation. The history has a size limit, which a long run can reach.
        int recordedMax = Recorder.OPERATIONS_MAX / 2 / load.clients();
        try (var client = new PipelineClient(node.address(), TIMEOUT)) {
            for (long batch = 0; !stopped.getAsBoolean(); batch++) {
                int count = 1 + random.nextInt(load.pipelineMax());
                Optional<String> refusal =
                        batch < recordedMax ? sendAndRecord(client, count) : send(client, count);
                if (refusal.isPresent()) {
                    refusals.merge(refusal.get(), 1, Integer::sum);
                    if (load.pipelineMax() > 1) {
                        return;
                    }
                    Cluster.pass(RETRY);
                }
            }
        } catch (IOException _) {
            // The node has ended, which is the purpose of the run.
        }
    }

    private Optional<String> sendAndRecord(PipelineClient client, int count) throws IOException {
        String numbers = (ledger.acked() + 1) + "-" + (ledger.acked() + count);
        Event invoke =
                run.recorder()
                        .invoke(
                                process,
                                ScriptedWrites.NAME,
                                Event.WRITE,
                                "client-" + ledger.client(),
                                numbers,
                                node.name());
        Optional<String> refusal = Optional.empty();
        Event.Kind kind = Event.Kind.INFO;
        try {
            refusal = send(client, count);
            kind = refusal.isEmpty() ? Event.Kind.OK : count == 1 ? Event.Kind.FAIL : kind;
            return refusal;
        } finally {
            run.recorder().complete(invoke, kind, null, Event.NO_ENTRY, refusal.orElse(null));
        }
    }

    /// {@return the first error of the first operation that was refused}
    private Optional<String> send(PipelineClient client, int count) throws IOException {
        long first = ledger.acked() + 1;
        int[] replies = new int[count];
        requests.reset();
        Arrays.setAll(replies, index -> script.encode(first + index, requests));
        if (ledger.sent() < first) {
            ledger.send(first + count - 1, System.nanoTime());
        }
        client.write(requests.toByteArray(), requests.size());
        for (int index = 0; index < count; index++) {
            Reply last = new Reply.Nil();
            String error = "";
            for (int reply = 0; reply < replies[index]; reply++) {
                last = client.read();
                if (error.isEmpty() && last instanceof Reply.Failure(String text)) {
                    error = text;
                }
            }
            if (last instanceof Reply.Failure) {
                return Optional.of(error);
            }
            ledger.acknowledge(first + index, System.nanoTime());
        }
        return Optional.empty();
    }
}
