// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import org.jspecify.annotations.Nullable;

/// A command without its arguments.
record BareRequest(int command) implements Request {
    @Override
    public boolean isOpenToAll() {
        return false;
    }

    @Override
    public boolean hasFirstArgument(String lowerCase) {
        return false;
    }

    @Override
    public @Nullable Denial checkDatabases(Selector selector) {
        return null;
    }

    @Override
    public @Nullable Denial checkNames(Selector selector) {
        return null;
    }
}
