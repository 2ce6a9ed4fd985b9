// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerRulesTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, false",
        "127.0.0.1;127.0.0.2;::1, false",
        "0:0:0:0:0:0:0:1;::ffff:127.0.0.1;0.0.0.0, false",
        "::1;::11, true",
        "127.0.0.1;, false",
        "10.0.0.1;, true",
        ";10.0.0.2, true",
        "127.0.0.1;fd00::2, true",
        "127.0.0.1;node-2, true"
    })
    void givenTheMembersAddresses_whenOneIsRemoteAndTheNodeIsNotAlone_thenItKeepsItsPeers(
            String members, boolean keeps) {
        assertThat(PeerRules.needsNetwork(List.of(members.split(";", -1)))).isEqualTo(keeps);
    }
}
