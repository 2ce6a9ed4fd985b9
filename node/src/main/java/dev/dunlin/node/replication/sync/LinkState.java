// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.base.Invariant;

/// State of a replica's link to its primary.
///
/// One `ReplicaLink` goes through these states, and [#to] refuses any other order. Between two links, a replica reports CONNECT.
///
/// | From | To | When |
/// |---|---|---|
/// | CONNECTING | HANDSHAKE | the connection is open |
/// | HANDSHAKE | CONNECTED | the primary continues its stream |
/// | HANDSHAKE | TRANSFER | the primary offers its data set, and the replica accepts it |
/// | TRANSFER | LOADING | the last byte of the data set has arrived |
/// | LOADING | CONNECTED | the data set is stored, checked and loaded |
/// | any of these | NONE | the link is closed; in LOADING, a lost connection closes it only after the load |
public enum LinkState {
    /// The link is closed, or the node is a primary.
    NONE("none"),
    /// There is no connection; the next attempt is due soon.
    CONNECT("connect"),
    /// The connection is being opened.
    CONNECTING("connecting"),
    /// The commands from PING to PSYNC are being exchanged.
    HANDSHAKE("handshake"),
    /// The data set is being received.
    TRANSFER("sync"),
    /// The data set is being loaded.
    LOADING("sync"),
    /// The command stream is being received.
    CONNECTED("connected");

    private final String roleName;

    LinkState(String roleName) {
        this.roleName = roleName;
    }

    /// {@return the state's name in the reply to ROLE}
    public String roleName() {
        return roleName;
    }

    /// {@return `next`} A transition that the table lacks ends the node, because the link could apply writes to the wrong data.
    public LinkState to(LinkState next) {
        boolean legal =
                switch (this) {
                    case NONE, CONNECT -> false;
                    case CONNECTING -> next == HANDSHAKE || next == NONE;
                    case HANDSHAKE -> next == TRANSFER || next == CONNECTED || next == NONE;
                    case TRANSFER -> next == LOADING || next == NONE;
                    case LOADING -> next == CONNECTED || next == NONE;
                    case CONNECTED -> next == NONE;
                };
        if (!legal) {
            throw Invariant.broken("a replica's link cannot go from " + this + " to " + next);
        }
        return next;
    }
}
