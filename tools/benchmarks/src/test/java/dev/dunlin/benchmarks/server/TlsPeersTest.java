// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.SystemTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@SystemTest
class TlsPeersTest {
    @Test
    void givenAPeerThatRefusesTls_whenChosen_thenItIsLeftOutAndOnePeerRemains() throws Exception {
        String redis = Needs.program("redis-server").toString();
        var refusing = ServerSpec.parse("refusing=" + redis + " --tls-protocols none");
        var able = ServerSpec.parse("able=" + redis);
        var judged = ServerSpec.parse("judged=" + redis);
        List<String> notes = new ArrayList<>();

        assertThat(TlsPeers.choose(List.of(refusing, able, judged), notes::add))
                .containsExactly(able, judged);
        assertThat(notes).singleElement().asString().startsWith("refusing is left out");
        assertThat(TlsPeers.choose(List.of(refusing, judged), notes::add))
                .extracting(ServerSpec::name)
                .containsExactly("redis-server", "judged");
    }
}
