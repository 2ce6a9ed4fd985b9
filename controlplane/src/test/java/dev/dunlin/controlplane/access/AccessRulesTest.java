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
        assertRoles(AccessRules.of(null, null, false, false), Role.ADMIN, Role.ADMIN);
        assertRoles(AccessRules.of(null, null, false, true), Role.ADMIN, Role.NONE);
        assertRoles(AccessRules.of(null, null, true, true), Role.ADMIN, Role.ADMIN);
        assertRoles(AccessRules.of(null, Role.VIEWER, false, true), Role.VIEWER, Role.VIEWER);
        assertRoles(
                AccessRules.of(() -> Tokens.parse(List.of()), null, true, false),
                Role.NONE,
                Role.NONE);
    }

    private static void assertRoles(AccessRules rules, Role local, Role remote) {
        assertThat(rules.caller(null, true).role()).isEqualTo(local);
        assertThat(rules.caller(null, false).role()).isEqualTo(remote);
    }

    @Test
    void givenAlmostTheToken_whenCalling_thenNotEvenTheAnonymousRoleIsGiven() {
        var rules = AccessRules.of(() -> Tokens.parse(FILE), Role.VIEWER, false, false);

        assertThat(rules.caller(TOKEN, false)).isEqualTo(new Caller("bob", Role.OPERATOR));
        assertThat(List.of("", "planted-012345678", TOKEN + "0", "bob"))
                .allMatch(wrong -> rules.caller(wrong, true).role() == Role.NONE);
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
