// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus;

import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.MessageType;

/// Which received messages a test wants the bus to ignore (DEBUG DROP-CLUSTER-PACKET-FILTER). Thread: the bus loop.
final class MessageFilter {
    private static final int NONE = -1;
    private static final int ALL = -2;

    private int type = NONE;
    private boolean closesLink;

    void type(int code) {
        type = code;
    }

    void closesLink(boolean close) {
        closesLink = close;
    }

    boolean closesLink() {
        return closesLink;
    }

    boolean drops(BusMessage message) {
        return type != NONE && (type == ALL || type == MessageType.codeOf(message));
    }
}
