// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdviceTest {
    @Test
    void givenWordsAndCommands_whenJoined_thenTheSentenceQuotesArgumentsAndShowsOtherClusters() {
        Advice advice =
                Advice.of(
                        "run ",
                        clusterctl("restore", "it's here"),
                        Advice.of(
                                ", ",
                                "then ",
                                clusterctl("standby rejoin --save PLACE").forOtherCluster()),
                        " or ",
                        clusterctl("check").forUnknownCluster());

        assertThat(advice.text())
                .isEqualTo(
                        "run clusterctl restore 'it'\\''s here', then clusterctl standby rejoin --seed OTHER --save PLACE"
                                + " or clusterctl check --seed HOST:PORT");
        assertThat(advice.parts()).hasSize(6);
    }

    @Test
    void givenWordsAndCommands_whenOfferedForCopying_thenOnlyCompleteCommandsAre() {
        Advice advice =
                Advice.of(
                        clusterctl("restore", "a (b)"),
                        " (or ",
                        clusterctl("scale --replicas 2").asTyped(),
                        "), then ",
                        clusterctl("check"),
                        " or clusterctl status (again)",
                        clusterctl("check"));

        assertThat(advice.commandLines())
                .containsExactly("clusterctl restore 'a (b)'", "clusterctl check");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "clusterctl down --wipe", "/THIS:down", "a;b=c/d%", "é\n'\""})
    void givenAUsersText_whenSent_thenItStaysTextOrOneArgument(String value) {
        Advice advice = Advice.of("no ", value, "; ", clusterctl("restore", value).asTyped());

        Advice received = AdviceCodec.decode(advice.text(), AdviceCodec.encodeAll(List.of(advice)));

        assertThat(received).isEqualTo(advice);
        assertThat(received.commands()).containsExactly(clusterctl("restore", value).asTyped());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "THIS", "LATER:check", "THIS:%", "THIS:down"})
    void givenNoFittingTypedForm_whenDecoded_thenTheTextIsOnlyWords(String encoded) {
        assertThat(AdviceCodec.decode("clusterctl check", List.of(encoded)))
                .isEqualTo(new Advice.Text("clusterctl check"));
    }

    @Test
    void givenTheRefusalOfANodeOf130_whenRelayed_thenOnlyWholeCommandsAreFound() {
        String reply =
                "READONLY This shard has no role yet. Start its follower, and see clusterctl standby status. If the other cluster has no data, run clusterctl standby activate.";
        Advice relayed = Advice.relayed(reply);

        assertThat(relayed.text()).isEqualTo(reply);
        assertThat(relayed.commands())
                .containsExactly(clusterctl("standby status"), clusterctl("standby activate"));
        assertThat(AdviceCodec.decode(reply, List.of("relayed:" + reply.replace(' ', '+'))))
                .isEqualTo(relayed);
        assertThat(Advice.relayed("see clusterctl standby status --seed b:1.").commands())
                .isEmpty();
    }
}
