// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Digests;
import dev.dunlin.base.cluster.NodeId;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The bus secret that a control plane makes for a cluster (ADR 120). Each node has it in a file in its `dir`. The stored configuration
/// contains only the name of that file.
public final class StoredBusSecret {
    public static final ConfigItem ITEM =
            new ConfigItem(ConfigItem.Kind.SETTING, "cluster-bus-secret-file");

    /// The value with which an operator asks for a secret.
    public static final String AUTO = "auto";

    private static final Pattern FILE_NAME = Pattern.compile("bus-[0-9a-f]{8,64}\\.secret");

    private StoredBusSecret() {}

    /// {@return the name of the file for a cluster of these nodes} Nodes of different clusters may share a `dir`.
    public static String fileName(Stream<NodeId> members) {
        String ids = members.map(NodeId::value).sorted().collect(Collectors.joining());
        return "bus-" + Digests.shortHex(ids.getBytes(UTF_8)) + ".secret";
    }

    public static boolean isFileName(String name) {
        return FILE_NAME.matcher(name).matches();
    }

    /// {@return the name of the file; empty if the cluster has no such secret}
    public static Optional<String> fileIn(StoredConfiguration stored) {
        return stored.value(ITEM).filter(StoredBusSecret::isFileName);
    }
}
