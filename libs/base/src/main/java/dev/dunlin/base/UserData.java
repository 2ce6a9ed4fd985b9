// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

import java.util.regex.Pattern;

/// Keeps keys, values and arguments out of a node's log (`hide-user-data-from-log`). A message that may have some passes
/// through here where it is logged. A key may contain quotes, so in doubt more is hidden.
///
/// Thread: any. The setting belongs to the whole process, as the log does.
public final class UserData {
    public static final String REDACTED = "*redacted*";

    private static final Pattern FIRST_ARGUMENT = Pattern.compile("(?s)\\(first argument '.*'\\)");
    private static final Pattern KEY = Pattern.compile("(?s)\\bkey '.*'");

    /// An apostrophe after a letter opens no quotation.
    private static final Pattern QUOTATION = Pattern.compile("(?s)(?<!\\p{Alpha})['`\"].*");

    private static volatile boolean hidden = true;

    private UserData() {}

    public static void hide(boolean on) {
        hidden = on;
    }

    public static boolean isHidden() {
        return hidden;
    }

    /// {@return one of the node's own messages, which names a key as `key '...'` or `(first argument '...')`}
    public static String withoutKey(String message) {
        if (!hidden) {
            return message;
        }
        String text =
                FIRST_ARGUMENT.matcher(message).replaceFirst("(first argument " + REDACTED + ")");
        return KEY.matcher(text).replaceFirst("key " + REDACTED);
    }

    /// {@return a message that may end with another server's error, up to its first quotation}
    public static String withoutQuotations(String message) {
        return hidden ? QUOTATION.matcher(message).replaceFirst(REDACTED) : message;
    }
}
