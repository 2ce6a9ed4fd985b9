// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

/// nodes.conf is broken, or in use by another node. The node must not start: if it guessed, it
/// could vote twice or take back a slot that it gave away.
public final class NodesConfException extends Exception {
    NodesConfException(String message) {
        super(message);
    }

    /// @param line counted from 1
    NodesConfException(int line, String message) {
        super("line " + line + ": " + message);
    }
}
