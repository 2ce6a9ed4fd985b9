// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.receipt;

import dev.dunlin.base.receipt.Receipt.Kind;

/// What identifies a request and its repeats.
///
/// @param name that of its receipt, with one character for each byte: the kind, the ACL user, and the session or the application's id
/// @param number its position in its session; 0 for an application's id
/// @param madeMs the Unix time at which the client first made it; 0 for an application's id
/// @param slot that of its first key
/// @param digest of its command, to notice an id that is used for another one
public record RequestId(String name, long number, long madeMs, int slot, long digest) {
    public static RequestId ofSession(
            String user, String session, long number, long madeMs, int slot, long digest) {
        return new RequestId(Kind.SESSION.name(user, session), number, madeMs, slot, digest);
    }

    public static RequestId own(String user, String id, int slot, long digest) {
        return new RequestId(Kind.OWN.name(user, id), 0, 0, slot, digest);
    }

    /// {@return whether the application has chosen it}
    public boolean isOwn() {
        return Kind.of(name) == Kind.OWN;
    }
}
