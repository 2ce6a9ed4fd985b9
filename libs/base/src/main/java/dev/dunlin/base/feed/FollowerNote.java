// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.Info;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What a follower has told its source about the standby. The nodes that survive a loss can then name that copy.
///
/// @param place the standby's addresses, with commas between them; empty if the follower has not said
/// @param untilMs the copy has all writes up to this Unix time, and may have later ones; 0 if that is not known
public record FollowerNote(String place, long untilMs) {
    public static final FollowerNote NONE = new FollowerNote("", 0);

    /// The longest place, after its encoding.
    private static final int PLACE_BYTES_MAX = 1024;

    private static final String STANDBY_PLACE = "standby_address";
    private static final String STANDBY_TIME = "standby_until_ms";

    /// {@return what a node's INFO says about the standby; empty unless its cluster is the active one of a pair}
    public static Optional<FollowerNote> standbyOf(Map<String, String> info) {
        if (FeedStatus.of(info).role() != Pairing.Role.ACTIVE) {
            return Optional.empty();
        }
        String text = info.getOrDefault(STANDBY_PLACE, "");
        return Optional.of(
                new FollowerNote(
                        isEncoded(text) ? decode(text) : "", Info.number(info, STANDBY_TIME, 0)));
    }

    /// {@return the fields of INFO}
    Map<String, String> fields() {
        return equals(NONE)
                ? Map.of()
                : new TreeMap<>(
                        Map.of(STANDBY_PLACE, encode(place), STANDBY_TIME, Long.toString(untilMs)));
    }

    /// {@return a place as commands, marks and INFO have it} It is percent-encoded, so it has none of their separators.
    public static String encode(String place) {
        return URLEncoder.encode(place, UTF_8)
                .replace("+", "%20")
                .replace("%5B", "[")
                .replace("%5D", "]")
                .replace("%3A", ":")
                .replace("%2C", ",");
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode], or too long
    public static String decode(String text) {
        if (!isEncoded(text)) {
            throw new IllegalArgumentException("not a place");
        }
        return URLDecoder.decode(text, UTF_8);
    }

    private static boolean isEncoded(String text) {
        try {
            return text.length() <= PLACE_BYTES_MAX
                    && encode(URLDecoder.decode(text, UTF_8)).equals(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
