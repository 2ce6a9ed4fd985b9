// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationRulesTest {
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem LIBRARY = new ConfigItem(ConfigItem.Kind.LIBRARY, "billing");

    private static ConfigItem setting(String name) {
        return new ConfigItem(ConfigItem.Kind.SETTING, name);
    }

    private static NodeConfiguration node(Map<ConfigItem, String> values) {
        return new NodeConfiguration(values, Set.of());
    }

    private static Map<ConfigItem, String> copied(
            NodeConfiguration joining, NodeConfiguration... primaries) {
        return ConfigurationCopy.missing(
                List.of(primaries), joining, List.of(ConfigItem.Kind.values()));
    }

    private static HostPort at(int port) {
        return new HostPort("127.0.0.1", port);
    }

    /// The first node is the only primary.
    private static List<Drift> drift(NodeConfiguration first, NodeConfiguration second) {
        return Drift.find(new TreeMap<>(Map.of(at(1), first, at(2), second)), Set.of(at(1)));
    }

    @Test
    void givenPrimariesThatAgreeOnlyInPart_whenANodeJoins_thenItGetsThatPart() {
        var first = node(Map.of(APP, "on", LIBRARY, "code 1", setting("timeout"), "5"));
        var second = node(Map.of(APP, "on", LIBRARY, "code 2", setting("timeout"), "5"));

        assertThat(copied(node(Map.of(setting("timeout"), "0")), first, second))
                .containsOnly(entry(APP, "on"), entry(setting("timeout"), "5"));
    }

    @ParameterizedTest
    @CsvSource({
        "port, 7007, 7001, false",
        "masterauth, '', secret, false",
        "tls-key-file-pass, '', secret, false",
        "cluster-announce-hostname, b, a, false",
        "availability-zone, b, a, false",
        "maxmemory, 200, 100, false",
        "maxmemory, 0, 100, true",
        "appendonly, yes, no, false",
        "appendonly, no, yes, true",
        "appendfsync, always, everysec, false",
        "appendfsync, everysec, no, false",
        "appendfsync, everysec, always, true",
        "save, 60 1, '', false",
        "slowlog-max-len, 128, 9, true"
    })
    void givenASettingThatDiffers_whenANodeJoins_thenItKeepsWhatIsItsOwnOrSafer(
            String name, String own, String others, boolean isCopied) {
        var missing = copied(node(Map.of(setting(name), own)), node(Map.of(setting(name), others)));

        assertThat(missing.containsKey(setting(name))).isEqualTo(isCopied);
    }

    @Test
    void
            givenAnotherProgram_whenItJoins_thenOnlyWhatApplicationsNeedIsCopiedAndDefaultsAreNoDrift() {
        var redis = node(Map.of(setting("activedefrag"), "no", setting("timeout"), "5", APP, "on"));
        var dunlin =
                node(
                        Map.of(
                                setting("activedefrag"),
                                "yes",
                                setting("timeout"),
                                "0",
                                setting("rdb-format"),
                                "auto"));

        assertThat(copied(dunlin, redis)).containsOnlyKeys(setting("timeout"), APP);
        assertThat(drift(redis, dunlin)).extracting(Drift::item).containsExactly(APP);
    }

    @Test
    void givenTheDefaultUserDiffers_whenANodeJoins_thenThatIsDriftAndNotCopied() {
        var user = new ConfigItem(ConfigItem.Kind.USER, "default");
        var primary = node(Map.of(user, "off"));
        var joining = node(Map.of(user, "on nopass"));

        assertThat(copied(joining, primary)).isEmpty();
        assertThat(drift(primary, joining)).extracting(Drift::item).containsExactly(user);
    }

    @Test
    void givenNodesOfDifferentSizes_whenCompared_thenOnlyAMissingLimitIsDrift() {
        var small = node(Map.of(setting("maxmemory"), "100"));

        assertThat(drift(small, node(Map.of(setting("maxmemory"), "200")))).isEmpty();
        assertThat(drift(small, node(Map.of(setting("maxmemory"), "0")))).hasSize(1);
    }

    @Test
    void
            givenUsersThatANodeDoesNotShowAndAReplicaThatIsLoading_whenCompared_thenNothingIsMissing() {
        var hiding = new NodeConfiguration(Map.of(), Set.of(ConfigItem.Kind.USER));

        assertThat(drift(node(Map.of(APP, "on", LIBRARY, "code")), hiding)).isEmpty();
        assertThat(copied(hiding, node(Map.of(APP, "on")))).isEmpty();
    }
}
