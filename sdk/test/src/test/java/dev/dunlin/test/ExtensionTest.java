// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

@DunlinTest(config = "maxmemory 10mb")
class ExtensionTest {
    private static final List<Dunlin> FINISHED = new ArrayList<>();

    private final Dunlin shared;

    ExtensionTest(Dunlin shared) {
        this.shared = shared;
    }

    @AfterAll
    static void nodesOfMethodsAndNestedClassesAreClosed() {
        assertThat(FINISHED).flatMap(Dunlin::nodes).noneMatch(DunlinNode::isRunning);
    }

    @RepeatedTest(2)
    void givenATestThatLeftKeysAndAStoppedNode_whenTheNextBegins_thenItRunsAndIsEmpty() {
        try (Jedis jedis = Clients.of(shared)) {
            assertThat(jedis.configGet("maxmemory")).containsValue("10485760");
            assertThat(jedis.incr("runs")).isOne();
            jedis.save();
        }
        shared.nodes().getFirst().stop();
    }

    @RepeatedTest(2)
    @DunlinTest(shards = 2)
    void givenAnAnnotatedMethod_whenItRuns_thenItHasItsOwnNodes(Dunlin own) {
        assertThat(own.nodes()).hasSize(2);
        assertThat(FINISHED).doesNotContain(own);
        FINISHED.add(own);
    }

    @Nested
    class Inner {
        @Test
        void givenNoAnnotation_whenItRuns_thenItSharesTheOuterNodes(Dunlin dunlin) {
            assertThat(dunlin).isSameAs(shared);
        }
    }

    @Nested
    @DunlinTest(reset = false)
    class Seeded {
        @BeforeAll
        static void seed(Dunlin dunlin) {
            try (Jedis jedis = Clients.of(dunlin)) {
                jedis.set("seed", "v");
            }
            FINISHED.add(dunlin);
        }

        @Test
        void givenNoReset_whenItRuns_thenTheKeysAreStillThere(Dunlin dunlin) {
            assertThat(dunlin).isNotSameAs(shared);
            try (Jedis jedis = Clients.of(dunlin)) {
                assertThat(jedis.get("seed")).isEqualTo("v");
            }
        }
    }
}
