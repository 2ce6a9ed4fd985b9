// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.base.cluster.LinkRefusal.Reason;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RefusalRulesTest {
    private static final HostPort PEER = new HostPort("2001:db8::1", 16379);

    @Test
    void givenRefusals_whenTheyRepeat_thenTheyLastUntilALinkIsAcceptedOrTheyAreOld() {
        RefusalRules twice =
                RefusalRules.NONE.refused(PEER, Reason.SECRET, 1).refused(PEER, Reason.CLOSED, 2);
        RefusalRules thrice = twice.refused(PEER, Reason.CLOSED, 3);

        assertThat(LinkRefusal.lasting(twice.fields(5))).isEmpty();
        assertThat(LinkRefusal.lasting(thrice.fields(5)))
                .containsExactly(new LinkRefusal(PEER, Reason.SECRET, 3, 2));
        assertThat(thrice.accepted(PEER).fields(5))
                .isEqualTo(thrice.fields(RefusalRules.KEEP_MS + 4))
                .isEqualTo(Map.of("bus_links_refused", "3", "bus_last_refusal", "SECRET"));
    }

    @Test
    void givenManyPeers_whenAllRefuse_thenTheListIsLimited() {
        RefusalRules rules = RefusalRules.NONE;
        for (int port = 1; port < 100; port++) {
            rules = rules.refused(new HostPort("192.0.2.1", port), Reason.TLS, 0);
        }
        assertThat(rules.peers()).hasSize(RefusalRules.PEERS_MAX);
    }
}
