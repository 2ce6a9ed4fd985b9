// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.StoredConfiguration;
import dev.dunlin.controlplane.topology.Sha256;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// Shows the values of items to people, without password hashes and code.
public final class ItemText {
    private static final Pattern HASH = Pattern.compile("(?<=^| )#\\S+");

    private ItemText() {}

    /// {@return text as a value or a name, which has one character for each byte}
    public static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /// {@return the reverse of [#bytes]}
    public static String text(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    /// {@return a setting's value, a user's rules without passwords, or a library's size and digest}
    public static String shown(ConfigItem.Kind kind, String value) {
        return switch (kind) {
            case SETTING -> text(value);
            case USER -> text(HASH.matcher(value).replaceAll("(password)"));
            case LIBRARY ->
                    value.length()
                            + " bytes, sha256 "
                            + Sha256.shortHex(value.getBytes(ISO_8859_1));
        };
    }

    /// {@return what `next` changes, in words}
    public static String changes(StoredConfiguration before, StoredConfiguration next) {
        var words = new StringJoiner("; ");
        next.setSince(before)
                .forEach((item, value) ->
                        words.add(
                                text(item.toString())
                                        + " = "
                                        + (value.isEmpty() ? "\"\"" : shown(item.kind(), value))));
        next.removedSince(before).forEach(item -> words.add(text(item.toString()) + " removed"));
        return words.length() == 0 ? "no item changes" : words.toString();
    }
}
