// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// The setups that a run may use, and the draw among them. Pure.
///
/// @param all not empty
record Setups(List<Setup> all) {
    /// A part has its other value once in `oneIn` draws. Values that cost CPU time or faults are rarer.
    private record Part(int oneIn, Predicate<Setup> hasOtherValue) {}

    /// A new part goes last, so that a seed keeps its other parts.
    private static final List<Part> PARTS =
            List.of(
                    new Part(3, setup -> setup.shards() == 1),
                    new Part(3, setup -> setup.replicas() > 1),
                    new Part(2, setup -> setup.minCopies() > 1),
                    new Part(3, setup -> !setup.appendfsync().equals("always")),
                    new Part(2, setup -> !setup.preamble().equals("yes")),
                    new Part(3, Setup::tls),
                    new Part(2, setup -> !setup.transport().equals(Setup.ANY_TRANSPORT)),
                    new Part(2, setup -> setup.memory() == NodeMemory.CHART),
                    new Part(3, setup -> setup.preloadMib() > 0),
                    new Part(2, setup -> setup.memory() == NodeMemory.CHECKED));

    /// {@return every combination of these values that is a valid cluster; the list may be empty}
    static List<Setup> combinations(
            List<Integer> shards,
            List<Integer> replicas,
            List<Integer> minCopies,
            List<String> appendfsync,
            List<String> preamble,
            List<Boolean> tls) {
        List<Setup> all = new ArrayList<>();
        for (int shardCount : shards) {
            for (int replicaCount : replicas) {
                for (int copies : minCopies) {
                    for (String fsync : appendfsync) {
                        for (String format : preamble) {
                            tls.forEach(secure ->
                                    all.add(
                                            new Setup(
                                                    shardCount,
                                                    replicaCount,
                                                    copies,
                                                    fsync,
                                                    format,
                                                    secure)));
                        }
                    }
                }
            }
        }
        all.removeIf(setup ->
                (setup.shards() == 1 && setup.replicas() < 2)
                        || setup.minCopies() > setup.replicas() + 1);
        return all;
    }

    /// {@return each of these setups with every combination of these values}
    Setups combinedWith(
            List<String> transports, List<NodeMemory> memories, List<Integer> preloadsMib) {
        List<Setup> combined = new ArrayList<>();
        for (Setup setup : all) {
            for (String transport : transports) {
                for (NodeMemory memory : memories) {
                    preloadsMib.forEach(mib -> combined.add(setup.with(transport, memory, mib)));
                }
            }
        }
        return new Setups(combined);
    }

    /// {@return the setup of a seed} Seed 1 gives every part its usual value, so that short checks and published figures stay comparable.
    Setup draw(long seed) {
        var random = new SplittableRandom(seed);
        List<Setup> left = all;
        for (Part part : PARTS) {
            boolean other = random.nextInt(part.oneIn()) == 0 && seed != 1;
            List<Setup> matching =
                    left.stream()
                            .filter(setup -> part.hasOtherValue().test(setup) == other)
                            .toList();
            left = matching.isEmpty() ? left : matching;
        }
        return left.getFirst();
    }
}
