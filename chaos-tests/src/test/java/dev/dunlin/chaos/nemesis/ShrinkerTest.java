// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    /// Fault N has the seed N, and starts at N times 10 s.
    private static final List<ScheduledFault> FAULTS =
            LongStream.range(0, 20)
                    .mapToObj(n -> new ScheduledFault("pause", n * 10_000, 1000, n))
                    .toList();

    @Test
    void givenTheLastFaultBeforeTheViolationIsEnough_whenShrunk_thenOneAttemptFindsIt() {
        assertThat(Shrinker.shrink(FAULTS, 125_000, needs(12L), () -> false))
                .isEqualTo(
                        new Shrinker.Result(
                                List.of(new ScheduledFault("pause", 1500, 1000, 12)), true, 1));
    }

    @Test
    void givenThreeDistantCauses_whenShrunk_thenOnlyTheyRemainWithShortGaps() {
        Shrinker.Result result = Shrinker.shrink(FAULTS, 200_000, needs(2L, 9L, 17L), () -> false);

        assertThat(result.faults())
                .map(ScheduledFault::toString)
                .containsExactly("pause@1500+1000:2", "pause@5500+1000:9", "pause@9500+1000:17");
        assertThat(result.minimal()).isTrue();
    }

    @Test
    void givenOverlappingCauses_whenShrunk_thenTheyKeepTheirDistances() {
        var faults =
                Stream.of("pause@9000+8000:1", "delay@9100+100:2", "reset@16000+100:3")
                        .map(ScheduledFault::parse)
                        .toList();

        assertThat(Shrinker.shrink(faults, 20_000, needs(1L, 2L, 3L), () -> false).faults())
                .map(ScheduledFault::atMs)
                .containsExactly(1500L, 1600L, 8500L);
    }

    @Test
    void givenAFailureThatDoesNotRepeat_whenShrunk_thenTheOriginalTimesStay() {
        assertThat(Shrinker.shrink(FAULTS, 55_000, _ -> false, () -> false))
                .isEqualTo(new Shrinker.Result(FAULTS.subList(0, 6), false, 4));
    }

    @Test
    void givenTimeRunsOut_whenShrunk_thenTheResultStillFailsButIsNotMinimal() {
        var asked = new AtomicInteger();
        Shrinker.Result result =
                Shrinker.shrink(FAULTS, 200_000, needs(2L, 9L), () -> asked.incrementAndGet() > 6);

        assertThat(result.attempts()).isEqualTo(6);
        assertThat(result.minimal()).isFalse();
        assertThat(result.faults()).hasSize(10).map(ScheduledFault::seed).contains(2L, 9L);
    }

    private static Predicate<List<ScheduledFault>> needs(Long... seeds) {
        return faults ->
                faults.stream().map(ScheduledFault::seed).toList().containsAll(List.of(seeds));
    }
}
