// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.server.ControlClient;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// Workers pop numbered jobs from one list, and leave some. A job counts as delivered when its whole reply has arrived.
///
/// Thread: any. The workers report their jobs in a queue, which is read after they have ended.
final class Jobs implements Workload {
    private final Load load;
    private final Items items;
    private final List<List<Integer>> deliveries = new CopyOnWriteArrayList<>();
    private int popped;

    Jobs(Load load, int jobBytes) {
        this.load = load;
        var drawn = new Items(load);
        int count = Math.max(drawn.count(), load.clients() * load.rounds() * load.batch() + 1);
        items = new Items(drawn.name(), count, jobBytes);
    }

    @Override
    public Stream<Request> create() {
        return items.add(List.of("RPUSH", items.name()), item -> List.of(items.value(item, 0)));
    }

    @Override
    public Stream<Request> requests(int client, int round) {
        return Stream.of(Items.command("LPOP", items.name(), load.batch()));
    }

    @Override
    public long replyBytes(int client) {
        return (long) load.batch() * items.itemBytes();
    }

    @Override
    public void delivered(List<Integer> jobs) {
        deliveries.add(jobs);
    }

    /// {@return the jobs that had left the list when the lost ones were counted}
    List<byte[]> taken() {
        return items.values(0, popped, 0);
    }

    @Override
    public int countLost(ControlClient server) throws IOException {
        popped = items.count() - Integer.parseInt(server.ask("LLEN", items.name()));
        Set<Integer> seen = new HashSet<>();
        for (List<Integer> jobs : deliveries) {
            for (int job : jobs) {
                if (job >= popped || !seen.add(job)) {
                    throw new IOException("data differs: job " + job + " exists twice");
                }
            }
        }
        return popped - seen.size();
    }

    @Override
    public Stream<Request> read() {
        return Stream.concat(
                Stream.of(Items.command("LLEN", items.name()).expecting(items.count() - popped)),
                items.chunks(
                        popped,
                        (first, end) ->
                                Items.command(
                                                "LRANGE",
                                                items.name(),
                                                first - popped,
                                                end - popped - 1)
                                        .expecting(items.values(first, end, 0))));
    }

    @Override
    public int keys() {
        return 1;
    }
}
