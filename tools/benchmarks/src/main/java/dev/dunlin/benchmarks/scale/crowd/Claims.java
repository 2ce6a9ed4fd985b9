// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.server.ControlClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Workers move jobs to a list of active ones, and read the payload of each, in one script or transaction.
///
/// The jobs share one payload, so that the replies can be much larger than the data.
///
/// Thread: as [Jobs].
final class Claims implements Workload {
    private static final int JOB_BYTES = 16;
    private static final String SCRIPT =
            """
            local claimed = {}
            for i = 1, ARGV[1] do
              claimed[2 * i - 1] = redis.call('lmove', KEYS[1], KEYS[2], 'LEFT', 'RIGHT')
              claimed[2 * i] = redis.call('get', KEYS[3])
            end
            return claimed\
            """;

    private final Load load;
    private final Items payload;
    private final Jobs jobs;
    private final String waiting;
    private final String active;

    Claims(Load load) {
        this.load = load;
        waiting = new Items(load).name();
        active = waiting + "-active";
        payload = new Items(waiting + "-payload", 1, load.itemBytes());
        jobs = new Jobs(load, JOB_BYTES);
    }

    @Override
    public Stream<Request> create() {
        return Stream.concat(jobs.create(), payload.createStrings());
    }

    @Override
    public Stream<Request> requests(int client, int round) {
        if (load.kind() == Load.Kind.CLAIM_SCRIPT) {
            return Stream.of(
                    Items.command(
                            "EVAL", SCRIPT, 3, waiting, active, payload.key(0), load.batch()));
        }
        Request move = Items.command("LMOVE", waiting, active, "LEFT", "RIGHT");
        return Items.transaction(payload.gets(load.batch()).flatMap(get -> Stream.of(move, get)));
    }

    @Override
    public long replyBytes(int client) {
        return (long) load.batch() * (JOB_BYTES + payload.itemBytes());
    }

    /// Every second number is that of the payload.
    @Override
    public void delivered(List<Integer> numbers) {
        jobs.delivered(IntStream.range(0, load.batch()).mapToObj(i -> numbers.get(2 * i)).toList());
    }

    @Override
    public int countLost(ControlClient server) throws IOException {
        return jobs.countLost(server);
    }

    @Override
    public Stream<Request> read() {
        return Stream.of(
                        jobs.read(),
                        payload.readStrings(0),
                        Stream.of(Items.command("LRANGE", active, 0, -1).expecting(jobs.taken())))
                .flatMap(requests -> requests);
    }

    @Override
    public int keys() {
        return jobs.taken().isEmpty() ? 2 : 3;
    }
}
