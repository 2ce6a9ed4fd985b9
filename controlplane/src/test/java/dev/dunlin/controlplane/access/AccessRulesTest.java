// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
    private static final String TOKEN = "planted-0123456789";
    private static final List<String> FILE = List.of("# who may call", "operator\tbob  " + TOKEN);

    @Test
    void givenNoToken_whenCalling_thenTheRoleFollowsFromHowItWasStarted() {
        assertThat(AccessRules.defaultRole(false, false, false)).isEqualTo(Role.ADMIN);
        assertThat(AccessRules.defaultRole(false, false, true)).isEqualTo(Role.NONE);
        assertThat(AccessRules.defaultRole(false, true, true)).isEqualTo(Role.ADMIN);
        assertThat(AccessRules.defaultRole(true, true, false)).isEqualTo(Role.NONE);
    }

    @Test
    void givenAlmostTheToken_whenCalling_thenNotEvenTheAnonymousRoleIsGiven() {
        var rules = new AccessRules(() -> Tokens.parse(FILE), "", Role.VIEWER);

        assertThat(rules.caller(null).role()).isEqualTo(Role.VIEWER);
        assertThat(rules.ownToken()).isEmpty();
        assertThat(rules.caller(TOKEN)).isEqualTo(new Caller("bob", Role.OPERATOR));
        assertThat(List.of("", "planted-012345678", TOKEN + "0", "bob"))
                .allMatch(wrong -> rules.caller(wrong).role() == Role.NONE);
    }

    @Test
    void givenAWrongEntry_whenParsed_thenItIsNamedButNotQuoted() {
        for (String line :
                List.of(
                        TOKEN,
                        TOKEN + " eve admin",
                        "none eve x" + TOKEN,
                        "admin eve planted",
                        "admin e\"e x" + TOKEN,
                        "admin eve " + TOKEN)) {
            assertThatThrownBy(() -> Tokens.parse(List.of(FILE.getLast(), line)))
                    .hasMessageStartingWith("entry 2: ")
                    .hasMessageNotContaining("planted");
        }
    }

    @Test
    void givenATokenAloneOrATokenFile_whenAClientReadsIt_thenItSendsTheToken() {
        assertThat(Tokens.toSend(List.of(TOKEN + "\n"))).isEqualTo(TOKEN);
        assertThat(Tokens.toSend(FILE)).isEqualTo(TOKEN);
        assertThatThrownBy(() -> Tokens.toSend(List.of())).hasMessageContaining("16 to 512");
    }
}
