// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import static dev.dunlin.benchmarks.application.ApplicationBenchmark.INTERVAL;
import static dev.dunlin.benchmarks.application.ApplicationBenchmark.INTERVAL_SECONDS;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/// Measures warm nodes. All servers stay up and take turns of one second, so that a change in the machine's speed hits all of them.
///
/// Thread: the caller's is the generator.
///
/// @param interval the real length of [ApplicationBenchmark#INTERVAL_SECONDS]; the first requests shrink with it
/// @param turns how many each server has
record Turns(int rate, Duration interval, int turns) {
    private static final long FIRST_REQUESTS = 300_000;

    /// The first requests come in turns too, so that the keys of all servers expire at the same time.
    private static final int SLICES = 30;

    /// Nodes that use less of a core have no compiling or rewriting left.
    private static final double QUIET_SHARE = 0.1;

    private static final int LOOKS_PER_TURN = 4;
    private static final int QUIET_TURNS_MAX = 10;

    /// The samples of one server so far.
    private static final class Player {
        final Deployment server;
        final List<Histogram> latencies = new ArrayList<>();
        final List<CpuSampler.Used> cpu = new ArrayList<>();
        long betweenTurnsNanos;

        Player(Deployment server) {
            this.server = server;
        }
    }

    List<Measured> measure(List<Deployment> servers) throws IOException, InterruptedException {
        long slice = FIRST_REQUESTS / SLICES * interval.toMillis() / INTERVAL.toMillis();
        for (int i = 0; i < SLICES; i++) {
            for (Deployment server : servers) {
                server.generator().sendAtFullSpeed(slice);
            }
        }
        // Their garbage must not pause the generator.
        System.gc();
        awaitQuiet(servers);
        // One turn does not count, because the generator has not kept a rate yet.
        var _ = play(servers, 1);
        return play(servers, turns);
    }

    /// Compilers have a low priority, so they fall behind at full speed. At an application's rate they would not.
    private void awaitQuiet(List<Deployment> servers) throws IOException, InterruptedException {
        Duration look = turn().dividedBy(LOOKS_PER_TURN);
        for (int i = 0; i < QUIET_TURNS_MAX * LOOKS_PER_TURN; i++) {
            long nanos = 0;
            for (Deployment server : servers) {
                nanos = Math.max(nanos, server.sampler.next().nanos());
            }
            if (nanos < QUIET_SHARE * look.toNanos()) {
                return;
            }
            Thread.sleep(look);
        }
    }

    private List<Measured> play(List<Deployment> servers, int count) throws IOException {
        List<Player> players = servers.stream().map(Player::new).toList();
        for (Deployment server : servers) {
            server.sampler.skip();
        }
        for (int i = 0; i < count; i++) {
            for (Player player : players) {
                player.betweenTurnsNanos += player.server.sampler.next().nanos();
                player.latencies.addAll(
                        player.server.generator().run(System.nanoTime(), rate, turn(), 1));
                player.cpu.add(player.server.sampler.next());
            }
        }
        return players.stream()
                .map(player ->
                        new Measured(1, player.latencies, player.cpu, player.betweenTurnsNanos))
                .toList();
    }

    private Duration turn() {
        return interval.dividedBy(INTERVAL_SECONDS);
    }
}
