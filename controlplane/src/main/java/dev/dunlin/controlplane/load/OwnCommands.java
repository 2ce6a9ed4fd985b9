// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import java.util.regex.Pattern;

/// The commands that monitoring and replication send. They would hide the clients' commands on a quiet node.
public final class OwnCommands {
    /// The console's `traffic.js` has the same list.
    private static final String NAMES =
            "(info|cluster|latency|slowlog|hotkeys|config|acl|storedconfig|replconf|psync|hello|auth|client|ping|function)";

    private static final Pattern COMMAND =
            Pattern.compile(NAMES + "(\\|.*)?", Pattern.CASE_INSENSITIVE);

    /// What the control plane asks for repeatedly, although its minimum permissions do not include it.
    private static final Pattern OPTIONAL =
            Pattern.compile(
                    "config\\|get|client\\|list|(storedconfig|hotkeys|slowlog|latency)(\\|.*)?");

    private OwnCommands() {}

    /// {@return whether monitoring tries the command, and does without it if it is denied}
    ///
    /// @param command a name in lower case, such as `config|get`
    public static boolean isOptional(String command) {
        return OPTIONAL.matcher(command).matches();
    }

    /// @param command a name, such as `INFO` or `cluster|nodes`
    public static boolean contains(String command) {
        return COMMAND.matcher(command).matches();
    }
}
