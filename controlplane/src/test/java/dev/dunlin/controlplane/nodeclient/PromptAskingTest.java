// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PromptAskingTest {
    private static final HostPort HUNG = new HostPort("a", 1);
    private static final HostPort WELL = new HostPort("b", 1);

    private final Asking asking =
            new PromptAsking(new Round(Executors::newVirtualThreadPerTaskExecutor));

    private Map<HostPort, String> ask(Asking.Question<String> question) {
        return asking.ask(List.of(HUNG, WELL), question, failure -> failure.reason().name());
    }

    @Test
    void givenANodeThatNeverAnswers_whenAllAreAsked_thenTheOthersGiveFreshAnswersWithoutIt() {
        var _ = ask(_ -> "connected");
        var thawed = new CompletableFuture<String>();
        var ofHung = new AtomicInteger();
        var ofWell = new AtomicInteger();
        Asking.Question<String> question =
                node -> {
                    int count = (node.equals(HUNG) ? ofHung : ofWell).incrementAndGet();
                    return node.equals(HUNG) ? thawed.join() : "answer " + count;
                };

        assertThat(ask(question)).isEqualTo(Map.of(HUNG, "LATE", WELL, "answer 2"));
        assertThat(ask(question)).containsEntry(HUNG, "LATE");
        assertThatThrownBy(() -> asking.ask(HUNG, question)).isInstanceOf(NodeException.class);
        assertThat(ofHung).hasValue(1);

        thawed.complete("back");
        Await.until("it is asked again", () -> "back".equals(ask(question).get(HUNG)));
    }
}
