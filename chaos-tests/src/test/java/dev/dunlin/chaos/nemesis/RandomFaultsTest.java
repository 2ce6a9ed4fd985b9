// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RandomFaultsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<ScheduledFault> plan = planOfAnHour(1);

    private final List<ScheduledFault> singles =
            plan.stream().filter(fault -> !FaultTypes.single(fault.name()).isPair()).toList();
    private final int groups =
            (int) singles.stream().map(RandomFaultsTest::group).distinct().count();

    @Test
    void givenASeed_whenPlannedAgain_thenOnlyThatSeedGivesTheSameSchedule() {
        assertThat(plan).isEqualTo(planOfAnHour(1)).isNotEqualTo(planOfAnHour(2));
    }

    @Test
    void givenAllTypes_whenPlanned_thenEveryGroupAndThenEveryTypeComesBeforeARepeat() {
        int types = (int) FaultTypes.DIRECT.stream().filter(type -> !type.isPair()).count();

        assertThat(singles.subList(0, groups))
                .extracting(RandomFaultsTest::group)
                .doesNotHaveDuplicates();
        assertThat(singles.subList(0, types))
                .extracting(ScheduledFault::name)
                .doesNotHaveDuplicates();
    }

    @Test
    void givenALongRun_whenPlanned_thenGroupsAreEquallyFrequentAndTheCostlyFaultIsRare() {
        assertThat(
                        singles.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                RandomFaultsTest::group, Collectors.counting()))
                                .values())
                .allMatch(count -> Math.abs(count - singles.size() / groups) < 10);
        assertThat(count("kill-control-plane")).isBetween(1L, count("failover") / 2);
    }

    @Test
    void givenALongRun_whenPlanned_thenTimesFollowTheNodeTimeoutAndFaultsOverlap() {
        assertThat(HOUR.toMillis() / plan.size()).isBetween(2300L, 2700L);
        assertThat(plan).allMatch(fault -> fault.durationMs() >= 300 && fault.durationMs() <= 5000);
        assertThat(
                        IntStream.range(1, plan.size())
                                .filter(i -> plan.get(i).atMs() < plan.get(i - 1).endMs())
                                .count())
                .isGreaterThan(plan.size() / 4);
    }

    @Test
    void givenALongNodeTimeout_whenPlanned_thenFaultsAreShortAndTheEndIsQuiet() {
        for (int seed = 0; seed < 50; seed++) {
            assertThat(
                            RandomFaults.plan(
                                    FaultTypes.named("kill-control-plane"),
                                    Duration.ofSeconds(30),
                                    60_000,
                                    2500,
                                    seed))
                    .hasSizeGreaterThan(2)
                    .allMatch(fault ->
                            fault.durationMs() <= 8000
                                    && fault.atMs() <= 27_000
                                    && fault.endMs() <= 30_000);
        }
    }

    @Test
    void givenAllTypes_whenARoundOfTheDefaultLengthIsPlanned_thenItHasEveryPair() {
        List<String> pairs =
                FaultTypes.DIRECT.stream().filter(FaultType::isPair).map(FaultType::name).toList();

        for (int seed = 0; seed < 100; seed++) {
            assertThat(
                            RandomFaults.plan(
                                    FaultTypes.DIRECT, Duration.ofMinutes(2), 1000, 2500, seed))
                    .extracting(ScheduledFault::name)
                    .contains("commit-replica-link", "file-restart-shard")
                    .containsAll(pairs);
        }
    }

    private static List<ScheduledFault> planOfAnHour(long seed) {
        return RandomFaults.plan(
                FaultTypes.DIRECT, HOUR, 1000, RandomFaults.defaultGapMs(1000), seed);
    }

    private long count(String name) {
        return plan.stream().filter(fault -> fault.name().equals(name)).count();
    }

    private static String group(ScheduledFault fault) {
        return FaultTypes.single(fault.name()).group();
    }
}
