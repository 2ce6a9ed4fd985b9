// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.codec.ConfigWords;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.io.ByteArrayInputStream;
import java.util.List;

/// Makes the settings of a node from defaults that suit tests, from its [Place], and from the user's directives.
final class NodeSettings {
    /// The node timeout is long enough for a busy build machine, and short enough to wait for a failover.
    private static final String DEFAULTS =
            """
            save ""
            enable-debug-command yes
            repl-diskless-sync-delay 0
            cluster-node-timeout 5000
            io-transport nio
            """;

    private static final List<Setting<?>> RESERVED =
            List.of(
                    Directives.BIND,
                    Directives.PORT,
                    Directives.DIR,
                    Directives.IO_TRANSPORT,
                    Directives.CLUSTER_ENABLED,
                    Directives.CLUSTER_PORT,
                    Directives.CLUSTER_ANNOUNCE_IP,
                    Directives.CLUSTER_CONFIG_FILE);

    private NodeSettings() {}

    static Settings of(Place place, List<String> directives) {
        boolean clustered = place.busPort() != 0;
        String own =
                DEFAULTS
                        + String.join(
                                "\n",
                                "bind " + ReservedPort.HOST,
                                "port " + place.port(),
                                "dir " + ConfigWords.quote(place.directory().toString()),
                                "cluster-enabled " + (clustered ? "yes" : "no"),
                                "cluster-port " + place.busPort(),
                                "cluster-announce-ip " + ReservedPort.HOST);
        Settings needed = parse(own);
        Settings settings = parse(own + "\n" + String.join("\n", directives));
        for (Setting<?> directive : RESERVED) {
            if (!settings.text(directive).equals(needed.text(directive))) {
                throw new IllegalArgumentException(
                        "dunlin-test sets '" + directive + "' itself; leave it out of the config");
            }
        }
        if (clustered && settings.get(Directives.MASTER_AUTH).isEmpty()) {
            settings.set(Directives.MASTER_AUTH, settings.get(Directives.REQUIRE_PASS));
        }
        settings.awaitsNews(false);
        return settings;
    }

    private static Settings parse(String text) {
        try {
            return CommandLine.parse(List.of("-"), new ByteArrayInputStream(text.getBytes(UTF_8)))
                    .settings();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
