// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.server.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data set in one server. It is loaded again only when a case has changed it.
///
/// Thread: one.
final class LoadedData {
    private static final int LOAD_BATCH_BYTES = 1 << 20;

    private final ServerProcess server;
    private final long seed;
    private final List<CaseClient> clients = new ArrayList<>();
    private @Nullable Data data;
    private long changesWhenLoaded = -1;

    LoadedData(ServerProcess server, long seed) {
        this.server = server;
        this.seed = seed;
    }

    /// Makes the server contain exactly `wanted`.
    ///
    /// @throws WrongReply when it refuses a step
    void load(Data wanted) throws IOException {
        if (wanted.equals(data) && changes() == changesWhenLoaded) {
            return;
        }
        remove();
        data = wanted;
        add(wanted);
        changesWhenLoaded = changes();
    }

    /// Loads a data set beside what the server contains.
    void add(Data more) throws IOException {
        try (var client = new CaseClient(server.port())) {
            for (Step step : more.steps()) {
                if (step.ownClient()) {
                    connect(step, new Inputs(seed, more, 0), client);
                } else if (!step.aside()) {
                    send(step, more, client);
                }
            }
        }
    }

    /// @throws WrongReply when the first key does not have the encoding that its table states
    void checkEncoding() throws IOException {
        if (data != null && !data.encoding().isEmpty()) {
            String key = new Inputs(seed, data, 0).text("k", "");
            String found = server.control().ask("OBJECT", "ENCODING", key);
            if (!found.equals(data.encoding())) {
                throw new WrongReply("the encoding is " + found + ", not " + data.encoding());
            }
        }
    }

    /// {@return how many changes the server has counted}
    long changes() throws IOException {
        return Long.parseLong(server.control().info("persistence", "rdb_changes_since_last_save"));
    }

    /// Drops what the data set's own clients have received.
    void drainClients() throws IOException {
        for (CaseClient client : clients) {
            client.drain();
        }
    }

    /// Empties the server, and closes the data set's own clients.
    void remove() throws IOException {
        changesWhenLoaded = -1;
        closeClients();
        Data old = data;
        data = null;
        if (old != null) {
            try (var client = new CaseClient(server.port())) {
                for (Step step : old.steps()) {
                    if (step.aside()) {
                        send(step, old, client);
                    }
                }
            }
        }
        server.flush();
    }

    void closeClients() throws IOException {
        while (!clients.isEmpty()) {
            clients.removeLast().close();
        }
    }

    private void send(Step step, Data into, CaseClient client) throws IOException {
        int keys = step.isConstant() ? 1 : into.keyCount();
        for (int key = 0; key < keys; ) {
            var requests = new Requests(List.of(step), client::answer);
            int first = key;
            while (key < keys && requests.size() < LOAD_BATCH_BYTES) {
                requests.add(new Inputs(seed, into, key++));
            }
            client.run(requests, 0, key - first);
        }
    }

    private void connect(Step step, Inputs inputs, CaseClient asker) throws IOException {
        int count = (int) inputs.evaluate(step.times());
        for (int i = 0; i < count; i++) {
            clients.add(new CaseClient(server.port()));
            clients.getLast()
                    .begin(
                            Requests.expand(
                                    step.words(), inputs.repetition(i, count), asker::answer));
        }
    }
}
