// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.resp.RespError;

/// What the target of a migration has answered to `RESTORE ... SLICE PROBE`.
///
/// @param requestBytes its limit of a request; 0 if it is another server or an earlier release
record TargetLimit(long requestBytes) {
    static final TargetLimit UNKNOWN = new TargetLimit(0);

    /// The words of a RESTORE besides key and payload.
    private static final int MARGIN_BYTES = 1024;

    private static final int KEY_BYTES_SHOWN = 128;

    boolean takesSlices() {
        return requestBytes > 0;
    }

    boolean allows(KeyName key, long payloadBytes) {
        return requestBytes <= 0 || payloadBytes + key.name().length + MARGIN_BYTES <= requestBytes;
    }

    /// {@return why a key cannot migrate that this limit does not allow, or that no buffer can take}
    String refusal(KeyName key) {
        return "A value is too long to be sent; split it or delete it"
                + (takesSlices()
                        ? ", or raise DUNLIN_DIRECT and client-query-buffer-limit of the target, which takes "
                                + requestBytes
                                + " bytes at once"
                        : "")
                + naming(key);
    }

    /// {@return the end of a message about a key} The control plane looks for it.
    static String naming(KeyName key) {
        return " (key '" + RespError.quoted(key.name(), KEY_BYTES_SHOWN) + "')";
    }
}
