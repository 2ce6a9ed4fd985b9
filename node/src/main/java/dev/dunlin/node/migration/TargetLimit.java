// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.text.Phrase;
import dev.dunlin.formats.replication.RequestLimit;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.resp.RespError;

/// What the answer to [RequestLimit#probe] means for a migration. A target that has answered also takes slices.
record TargetLimit(RequestLimit request) {
    static final TargetLimit UNKNOWN = new TargetLimit(RequestLimit.UNKNOWN);

    private static final int KEY_BYTES_SHOWN = 128;

    boolean takesSlices() {
        return request.isKnown();
    }

    boolean allows(KeyName key, long payloadBytes) {
        return request.allows(payloadBytes + key.name().length);
    }

    /// {@return why a key cannot migrate that this limit does not allow, or that no buffer can take}
    String refusal(KeyName key) {
        return Phrase.VALUE_TOO_LONG
                + "; split it or delete it"
                + (takesSlices() ? ", or " + request.advice() : "")
                + naming(key);
    }

    /// {@return the end of a message about a key} The control plane looks for it.
    static String naming(KeyName key) {
        return Phrase.KEY + RespError.quoted(key.name(), KEY_BYTES_SHOWN) + "')";
    }
}
