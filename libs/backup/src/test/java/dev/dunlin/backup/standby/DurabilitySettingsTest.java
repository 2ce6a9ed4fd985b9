// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.base.feed.FeedReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurabilitySettingsTest {
    private static DurabilitySettings shard(String words) {
        int replicas = words.contains("replica") ? 1 : 0;
        return DurabilitySettings.of(
                new FeedReport.Shape(
                        false,
                        1,
                        words.contains("aof"),
                        words.contains("lossless"),
                        replicas,
                        replicas,
                        false),
                new ServerInfo(
                        Map.of(
                                "durability_strength",
                                words.contains("disk") ? "disk" : "memory",
                                "directive_appendfsync",
                                "now="
                                        + (words.contains("always")
                                                ? "always"
                                                : words.contains("never") ? "no" : "everysec")
                                        + ",own=no",
                                "durability_min_copies",
                                words.contains("two") ? "2" : "1")));
    }

    @ParameterizedTest
    @CsvSource({
        "lossless aof disk, aof, a failover can lose acknowledged writes",
        "lossless two, lossless, --min-copies 2",
        "lossless aof disk, lossless aof, --strength disk",
        "aof, nothing, appendonly=yes",
        "aof always, aof, appendfsync=always",
        "aof, aof never, appendfsync=everysec",
        "replica, nothing, has none"
    })
    void givenOneWeakerShard_whenCompared_thenOnlyTheSwitchoverToItsClusterWarns(
            String strong, String weak, String warning) {
        List<DurabilitySettings> stronger = List.of(shard(strong));
        List<DurabilitySettings> weaker = List.of(shard(strong), shard(weak));

        assertThat(DurabilitySettings.warnings(stronger, weaker))
                .singleElement()
                .asString()
                .contains(warning);
        assertThat(DurabilitySettings.warnings(weaker, stronger)).isEmpty();
        assertThat(DurabilitySettings.warnings(stronger, stronger)).isEmpty();
    }
}
