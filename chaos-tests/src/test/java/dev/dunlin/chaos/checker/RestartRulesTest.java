// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RestartRulesTest {
    private static final Item KEY = new Item(Item.Kind.KEY, "k");
    private static final Item LOGIN = new Item(Item.Kind.LOGIN, "app");

    private final Expectations expected = new Expectations();

    @ParameterizedTest
    @EnumSource(Item.Kind.class)
    void givenAnItem_whenARestartChangesDropsOrAddsItOnOneNode_thenThatIsFound(Item.Kind kind) {
        var item = new Item(kind, "x");
        NodeContent one = content(item, "1");

        assertThat(changed(one, one)).isEmpty();
        assertThat(changed(one, content(item, "2")))
                .containsExactly("n2: " + item + " was 1, and is 2");
        assertThat(changed(one, empty(0))).containsExactly("n2: " + item + " was 1, and is absent");
        assertThat(changed(empty(0), one)).containsExactly("n2: " + item + " was absent, and is 1");
    }

    @Test
    void givenAKeyWithATtl_whenItsExpiryTimeMovesOrGoes_thenThatIsFound() {
        assertThat(changed(expiring(500, 0), expiring(500, 100))).isEmpty();
        assertThat(changed(expiring(500, 0), expiring(501, 900)))
                .containsExactly("n2: key k was 1 until 500, and is 1 until 501");
        assertThat(changed(expiring(500, 0), content(KEY, "1"))).hasSize(1);
    }

    @Test
    void givenAKeyWithATtl_whenItIsGone_thenOnlyItsExpiryExcusesThat() {
        assertThat(changed(expiring(500, 0), empty(500))).isEmpty();
        assertThat(changed(expiring(500, 0), empty(499))).hasSize(1);
    }

    @Test
    void givenANode_whenTheSecondReadLacksIt_thenThatIsFound() {
        assertThat(RestartRules.changed(Map.of("n1", empty(0)), Map.of(), expected))
                .containsExactly("n1 was not read again");
    }

    @Test
    void givenADeletedUser_whenOneNodeLetsItLogIn_thenThatIsFound() {
        expected.set(LOGIN, "old");
        expected.set(LOGIN, NodeContent.ABSENT);

        assertThat(
                        RestartRules.unexpected(
                                Map.of("n1", empty(0), "n2", content(LOGIN, "old")), expected))
                .containsExactly("n2: login app is old, not absent");
    }

    @Test
    void givenAChangeWithAnUnknownOutcome_whenRead_thenOnlyTheOldAndTheNewValueAreAllowed() {
        expected.set(LOGIN, "old");
        expected.maybe(LOGIN, "new");

        assertThat(
                        RestartRules.unexpected(
                                Map.of(
                                        "n1", content(LOGIN, "old"),
                                        "n2", content(LOGIN, "new"),
                                        "n3", empty(0)),
                                expected))
                .containsExactly("n3: login app is absent, not new or old");
        var rules = new Item(Item.Kind.USER, "app");
        assertThat(changed(content(rules, "old"), content(rules, "new"))).isEmpty();

        expected.set(LOGIN, "new");
        assertThat(changed(content(rules, "old"), content(rules, "new"))).hasSize(1);
    }

    @Test
    void givenAnItemWithAnUnknownValue_whenItsChangeHasAnUnknownOutcome_thenAnyValueIsAllowed() {
        expected.maybe(LOGIN, "new");
        expected.maybe(LOGIN, "newer");

        assertThat(RestartRules.unexpected(Map.of("n1", content(LOGIN, "old")), expected))
                .isEmpty();
    }

    /// {@return the differences if `n1` stays the same, and `n2` changes like this}
    private List<String> changed(NodeContent before, NodeContent after) {
        return RestartRules.changed(
                Map.of("n1", before, "n2", before), Map.of("n1", before, "n2", after), expected);
    }

    private static NodeContent content(Item item, String value) {
        return new NodeContent(Map.of(item, value), Map.of(), 0);
    }

    private static NodeContent expiring(long expiryUnixMs, long readUnixMs) {
        return new NodeContent(Map.of(KEY, "1"), Map.of(KEY.name(), expiryUnixMs), readUnixMs);
    }

    private static NodeContent empty(long readUnixMs) {
        return new NodeContent(Map.of(), Map.of(), readUnixMs);
    }
}
