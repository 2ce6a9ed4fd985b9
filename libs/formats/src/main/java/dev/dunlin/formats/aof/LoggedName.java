// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import java.util.regex.Pattern;

/// Corrects a command name that releases up to 1.1.0 have logged wrongly.
///
/// Thread: stateless.
public final class LoggedName {
    private static final Pattern OVERFLOWED = Pattern.compile("-9[0-9]{18}");

    private LoggedName() {}

    /// {@return whether a name stands for XGROUP} If a stream's count of added entries had overflowed, that count was
    /// logged in place of the name.
    public static boolean meansXgroup(String name) {
        return name.startsWith("-") && OVERFLOWED.matcher(name).matches();
    }
}
