// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.scale.Variant.Durability;
import dev.dunlin.benchmarks.scale.Variant.Server;
import dev.dunlin.benchmarks.scale.scenario.Figures;
import dev.dunlin.benchmarks.scale.scenario.Scenario.Rule;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictRulesTest {
    private static final long LIMIT_BYTES = 2048L << 20;
    private static final Variant DUNLIN = new Variant(Server.DUNLIN, Durability.ASYNC, 1);
    private static final Variant TENTH = new Variant(Server.DUNLIN, Durability.ASYNC, 0.1);
    private static final Variant LOSSLESS = new Variant(Server.DUNLIN, Durability.LOSSLESS, 1);
    private static final Variant REDIS = new Variant(Server.REDIS, Durability.ASYNC, 1);
    private static final Variant REDIS_TENTH = new Variant(Server.REDIS, Durability.ASYNC, 0.1);

    @Test
    void givenASave_whenAReadOrWriteWaitsOver250Ms_thenItFailsInAsyncMode() {
        assertThat(judge(save(DUNLIN, 1, 250, 250), save(REDIS, 1, 5, 5))).isEmpty();
        assertThat(judge(save(DUNLIN, 1, 251, 1))).contains("waited 251 ms");
        assertThat(judge(save(DUNLIN, 1, 1, 251))).contains("waited 251 ms");
        assertThat(judge(save(LOSSLESS, 1, 900, 900))).isEmpty();
        assertThat(judge(outcome("keys.start", Rule.DURATION, DUNLIN, times(1, 900, 900), "")))
                .isEmpty();
    }

    @Test
    void givenALongerWaitOfRedis_whenItFinishedTheSameScenarioAndSize_thenThatIsTheLimit() {
        Outcome slow = save(DUNLIN, 1, 1, 400);

        assertThat(judge(slow, save(REDIS, 1, 1, 400))).isEmpty();
        assertThat(judge(slow, save(REDIS, 1, 1, 399))).contains("limit is 399 ms");
        assertThat(
                        judge(
                                slow,
                                save(REDIS_TENTH, 1, 1, 900),
                                outcome("list.save", slow.rule(), REDIS, times(1, 1, 900), ""),
                                outcome(
                                        "keys.save",
                                        slow.rule(),
                                        REDIS,
                                        times(1, 1, 900),
                                        "killed")))
                .contains("limit is 250 ms");
    }

    @Test
    void givenTenTimesTheSize_whenItTakesOver15TimesAsLong_thenItFails() {
        assertThat(judge(save(TENTH, 2, 1, 1), save(DUNLIN, 30, 1, 1))).isEmpty();
        assertThat(judge(save(TENTH, 2, 1, 1), save(DUNLIN, 31, 1, 1)))
                .contains("15.5 times as long");
        assertThat(judge(save(REDIS_TENTH, 2, 1, 1), save(DUNLIN, 31, 1, 1))).isEmpty();
        assertThat(judge(save(TENTH, 2, 1, 1), save(LOSSLESS, 31, 1, 1))).isEmpty();
    }

    @Test
    void givenAFailureOrAnError_whenJudged_thenOnlyDunlinFailsTheRun() {
        var errors = new Figures(1, 1, 1, 1, 2, "MISCONF", Map.of(), Map.of());

        assertThat(judge(outcome("a.b", Rule.NONE, LOSSLESS, times(1, 1, 1), "killed")))
                .contains("killed");
        assertThat(judge(outcome("a.b", Rule.NONE, DUNLIN, errors, "")))
                .contains("2 errors", "MISCONF");
        assertThat(judge(outcome("a.b", Rule.NONE, REDIS, errors, "killed"))).isEmpty();
    }

    @Test
    void givenASoak_whenAResourceGrowsAfterTheWarmUp_thenItFails() {
        assertThat(soak("open files", minute -> 500 + minute / 30))
                .contains("open files grew from 500 to 501");
        assertThat(soak("resident bytes", minute -> 1000 + minute)).contains("grew");
        assertThat(soak("resident bytes", minute -> minute < 10 ? 9000 : 1000 + minute))
                .contains("grew");
        assertThat(soak("resident bytes", minute -> 100 * Math.min(minute, 10))).isEmpty();
        assertThat(soak("threads", minute -> minute == 59 ? 30 : 20 + minute % 3)).isEmpty();
    }

    @Test
    void givenASeed_whenANodeOrAJobIsLost_thenItFailsWhateverRedisDid() {
        Outcome killedRedis = seed(REDIS, 2048, 0, 0, "killed");

        assertThat(judge(killedRedis, seed(DUNLIN, 2048, 0, 0, "killed"))).contains("killed");
        assertThat(judge(killedRedis, seed(DUNLIN, 100, 0, 1, ""))).contains("1 jobs left");
        assertThat(judge(seed(DUNLIN, 100, 0, 1, ""))).contains("1 jobs left");
        assertThat(judge(killedRedis, seed(DUNLIN, 2047, 0, 0, ""))).isEmpty();
    }

    @Test
    void givenAnUnservedClient_whenJudged_thenItFailsWhateverRedisDid() {
        Outcome unserved = seed(DUNLIN, 100, 1, 0, "");

        assertThat(judge(unserved)).contains("1 errors");
        assertThat(judge(seed(REDIS, 2048, 1, 0, "killed"), unserved)).contains("1 errors");
    }

    @Test
    void givenASeed_whenANodeIsAboveItsLimitWithItsSockets_thenItFails() {
        assertThat(judge(seed(DUNLIN, 2048, 0, 0, ""))).isEmpty();
        assertThat(judge(seed(DUNLIN, 2049, 0, 0, ""))).contains("2049 MB with its socket buffers");
    }

    @Test
    void givenASeed_whenASmallClientWaits_thenThatIsReportedAndNoFailure() {
        assertThat(waitRemark(10, 250)).endsWith("within the goal of 250 ms");
        assertThat(waitRemark(10, 251)).endsWith("251 ms, is above the goal of 250 ms");
        assertThat(waitRemark(100, 300)).endsWith("within the goal of 300 ms");
        assertThat(waitRemark(100, 301)).endsWith("above the goal of 300 ms");
    }

    private static String waitRemark(double redisMs, double dunlinMs) {
        Outcome redis = outcome("pressure.1", Rule.PRESSURE, REDIS, times(1, redisMs, 1), "");
        Outcome dunlin = outcome("pressure.1", Rule.PRESSURE, DUNLIN, times(1, dunlinMs, 1), "");
        assertThat(judge(redis, dunlin)).isEmpty();
        return VerdictRules.remarks(dunlin, List.of(redis, dunlin)).getFirst();
    }

    private static Outcome seed(
            Variant variant, long peakMb, long errors, long lostJobs, String failure) {
        var figures =
                new Figures(
                        1,
                        1,
                        1,
                        1,
                        errors,
                        "closed",
                        Map.of(Figures.LOST_JOBS, lostJobs, Figures.PEAK_WITH_SOCKETS_MB, peakMb),
                        Map.of());
        return new Outcome(
                "pressure.1",
                Rule.PRESSURE,
                variant,
                0,
                0,
                peakMb << 20,
                LIMIT_BYTES,
                figures,
                failure);
    }

    private static String soak(String resource, IntUnaryOperator atMinute) {
        List<Long> samples = IntStream.range(0, 60).map(atMinute).asLongStream().boxed().toList();
        return judge(
                outcome(
                        "soak.churn",
                        Rule.NONE,
                        DUNLIN,
                        new Figures(3600, 1, 1, 1, 0, "", Map.of(), Map.of(resource, samples)),
                        ""));
    }

    private static String judge(Outcome... outcomes) {
        return String.join("\n", VerdictRules.violations(List.of(outcomes)));
    }

    private static Outcome save(Variant variant, double seconds, double readMs, double writeMs) {
        return outcome(
                "keys.save", Rule.DURATION_AND_WAIT, variant, times(seconds, readMs, writeMs), "");
    }

    private static Figures times(double seconds, double readMs, double writeMs) {
        return new Figures(seconds, readMs, writeMs, 3000, 0, "", Map.of(), Map.of());
    }

    private static Outcome outcome(
            String name, Rule rule, Variant variant, Figures figures, String failure) {
        return new Outcome(name, rule, variant, 0, 0, 0, LIMIT_BYTES, figures, failure);
    }
}
