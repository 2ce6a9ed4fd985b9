// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Request;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// One client for each slot, which writes all the time. They tell the drill whether the cluster serves.
///
/// Their writes have no journal entry and no promise, so they also run on slots that the disaster destroys. Thread: any.
final class Availability implements Workload {
    private static final double PER_SECOND = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, Streak> streaks = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "availability";
    }

    @Override
    public void start(RunContext run) {
        for (String tag : Workloads.TAGS) {
            streaks.put(tag, new Streak(0, 0, true));
            run.traffic().start(name() + "-" + tag, stopped -> write(run, tag, stopped));
        }
    }

    Collection<Streak> streaks() {
        return List.copyOf(streaks.values());
    }

    private void write(RunContext run, String tag, BooleanSupplier stopped) {
        String key = tag + name();
        Request request =
                new Request(name(), Event.WRITE, key, "", List.of(Request.command("SET", key, 1)))
                        .withoutJournal();
        try (var client =
                new FollowingClient(
                        run.cluster(),
                        run.recorder(),
                        run.ownerOf(tag),
                        RunContext.GROUP_B,
                        TIMEOUT)) {
            for (var pace = new Pace(PER_SECOND); !stopped.getAsBoolean(); pace.await()) {
                boolean acknowledged = client.send(request).isOk();
                long nowNs = run.recorder().nowNs();
                streaks.computeIfPresent(tag, (_, streak) -> streak.after(acknowledged, nowNs));
            }
        }
    }
}
