// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StoredConfigurationTest {
    private static final ConfigItem SAVE = new ConfigItem(ConfigItem.Kind.SETTING, "save");
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem LIBRARY = new ConfigItem(ConfigItem.Kind.LIBRARY, "billing");

    @Test
    void givenAnyBytesAsValues_whenWrittenAndRead_thenTheyAreTheSameAndACutTextIsRefused() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            var value = new StringBuilder();
            random.ints(random.nextInt(20), 0, 512)
                    .forEach(c -> value.append(c < 256 ? (char) c : "\\\r\n nr".charAt(c % 6)));
            var stored =
                    StoredConfiguration.EMPTY.next(
                            Map.of(SAVE, "", LIBRARY, value.toString()), List.of());
            String text = stored.text();

            assertThat(StoredConfiguration.parse(text)).isEqualTo(stored);
            assertThatThrownBy(() ->
                            StoredConfiguration.parse(
                                    text.substring(0, random.nextInt(text.length() - 1))))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void givenLaterVersions_whenCompared_thenOnlyWhatWasSetOrRemovedCounts() {
        var first = StoredConfiguration.EMPTY.next(Map.of(SAVE, "60 1", APP, "on"), List.of());
        var second = first.next(Map.of(APP, "on", LIBRARY, "code"), List.of(SAVE));
        var third = second.revertedTo(first);

        assertThat(second.setSince(first)).containsOnlyKeys(APP, LIBRARY);
        assertThat(second.removedSince(first)).containsExactly(SAVE);
        assertThat(third.version()).isEqualTo(3);
        assertThat(third.values()).isEqualTo(first.values());
        assertThat(third.setSince(second)).containsOnlyKeys(SAVE);
    }

    @Test
    void givenTwoVersionsWithOneNumber_whenMerged_thenBothSidesAgreeAndTheUserStaysDeleted() {
        var base = StoredConfiguration.EMPTY.next(Map.of(SAVE, "60 1", APP, "on"), List.of());
        var one = base.next(Map.of(), List.of(APP, SAVE));
        var other = base.next(Map.of(APP, "on nopass", LIBRARY, "code"), List.of());

        var merged = one.mergedWith(other);

        assertThat(one.stamp().lacks(other.stamp())).isTrue();
        assertThat(merged).isEqualTo(other.mergedWith(one));
        assertThat(merged.values()).containsOnlyKeys(LIBRARY);
        assertThat(merged.deletedUsers()).containsExactly(APP);
        assertThat(merged.stamp().lacks(one.stamp())).isFalse();
    }

    @Test
    void givenTwoPasswords_whenStamped_thenTheStampDoesNotTellThemApart() {
        assertThat(StoredConfiguration.EMPTY.next(Map.of(APP, "on #aa"), List.of()).stamp())
                .isEqualTo(
                        StoredConfiguration.EMPTY.next(Map.of(APP, "on #bb"), List.of()).stamp());
        assertThat(StoredConfiguration.EMPTY.stamp()).isEqualTo(ConfigurationStamp.EMPTY);
    }
}
