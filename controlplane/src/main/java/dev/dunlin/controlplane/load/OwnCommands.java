// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import java.util.regex.Pattern;

/// The commands that monitoring and replication send. They would hide the clients' commands on a quiet node.
public final class OwnCommands {
    /// The console's `traffic.js` has the same list.
    private static final String NAMES =
            "(info|cluster|latency|slowlog|hotkeys|config|acl|storedconfig|replconf|psync|hello|auth|client)";

    private static final Pattern COMMAND =
            Pattern.compile(NAMES + "(\\|.*)?", Pattern.CASE_INSENSITIVE);

    private OwnCommands() {}

    /// @param command a name, such as `INFO` or `cluster|nodes`
    public static boolean contains(String command) {
        return COMMAND.matcher(command).matches();
    }
}
