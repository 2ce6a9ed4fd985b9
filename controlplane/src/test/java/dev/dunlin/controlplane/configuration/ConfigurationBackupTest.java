// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.BackupItems;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfigurationBackupTest {
    private final List<String> warnings = new ArrayList<>();

    private static ConfigItem user(String name) {
        return new ConfigItem(ConfigItem.Kind.USER, name);
    }

    private static ConfigItem setting(String name) {
        return new ConfigItem(ConfigItem.Kind.SETTING, name);
    }

    @Test
    void givenSecretsAndAUserThatDiffers_whenBackedUp_thenTheyAreLeftOut() {
        StoredConfiguration saved =
                BackupItems.of(
                        StoredConfiguration.EMPTY,
                        List.of(
                                Map.of(
                                        setting("requirepass"),
                                        "x",
                                        user("default"),
                                        "on",
                                        user("a"),
                                        "on",
                                        user("b"),
                                        "on"),
                                Map.of(
                                        setting("requirepass"),
                                        "x",
                                        user("default"),
                                        "on",
                                        user("a"),
                                        "on",
                                        user("b"),
                                        "off")),
                        warnings::add);

        assertThat(saved.values()).containsOnlyKeys(user("a"));
        assertThat(warnings).singleElement().asString().endsWith("user b");
    }

    @Test
    void givenATargetWithItsOwnLoginsAndPersistence_whenRestored_thenTheseStay() {
        StoredConfiguration saved =
                BackupItems.of(
                        StoredConfiguration.EMPTY.next(
                                Map.of(
                                        user("replica"),
                                        "on",
                                        user("app"),
                                        "on",
                                        setting("cluster-voters"),
                                        "all"),
                                List.of(user("leaver"))),
                        List.of(
                                Map.of(
                                        user("admin"),
                                        "on #old",
                                        setting("appendonly"),
                                        "no",
                                        setting("timeout"),
                                        "5")),
                        warnings::add);
        var node = new HostPort("127.0.0.1", 7001);
        Map<ConfigItem, String> own =
                Map.of(
                        user("admin"),
                        "on #new",
                        user("app"),
                        "off",
                        setting("appendonly"),
                        "yes",
                        setting("timeout"),
                        "0");

        var restore =
                ConfigurationBackup.restore(
                        saved,
                        new ClusterConfiguration(
                                StoredConfiguration.EMPTY,
                                Map.of(node, new NodeConfiguration(own, Set.of())),
                                Set.of(node)),
                        List.of(),
                        Set.of("replica"));

        assertThat(restore.set()).isEqualTo(Map.of(user("app"), "on", setting("timeout"), "5"));
        assertThat(String.join("\n", restore.warnings()))
                .contains("user admin stays", "user replica stays", "setting appendonly stays");
    }
}
