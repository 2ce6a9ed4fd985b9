// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.build;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Decides beside which nodes this release may run. It changes no cluster that has, or would get, any other node. Pure.
///
/// The cluster bus carries no version, so the nodes cannot refuse each other. Whatever starts, restarts or joins a node asks here instead.
public final class UpgradeRules {
    /// The oldest release from which a rolling upgrade works. The chart and the Debian package have the same number.
    public static final String OLDEST_PEER = "1.3.0";

    /// What to do after a [#refusal].
    public static final String WAY =
            "upgrade all nodes to "
                    + OLDEST_PEER
                    + " first, with the programs or the chart of that release; or, on servers and in a local cluster, stop all nodes before you start one with this release."
                    + " See docs/upgrade/upgrading.md";

    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");

    private UpgradeRules() {}

    /// {@return why this release must not run beside the node with this INFO; empty if it may}
    public static Optional<String> refusal(String node, Map<String, String> info) {
        return refusal(node, info.getOrDefault("dunlin_version", ""));
    }

    /// {@return the same for a node's version of Dunlin} That is empty for Redis, for Valkey and for a node that does not answer.
    public static Optional<String> refusal(String node, String version) {
        int[] numbers = numbers(version);
        return numbers.length == 0 || Arrays.compare(numbers, numbers(OLDEST_PEER)) >= 0
                ? Optional.empty()
                : Optional.of(
                        node
                                + " runs Dunlin "
                                + version
                                + ", but this release can share a cluster only with "
                                + OLDEST_PEER
                                + " or later");
    }

    /// A suffix such as `-rc1` does not count.
    private static int[] numbers(String version) {
        Matcher found = NUMBERS.matcher(version);
        return found.lookingAt()
                ? IntStream.rangeClosed(1, 3).map(i -> Integer.parseInt(found.group(i))).toArray()
                : new int[0];
    }
}
