// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

/// What operators are told about one slot migration. Times are in Unix milliseconds.
///
/// @param leaves whether the slots leave this node; if not, they come
/// @param slots as the operator wrote them, such as `0-5 8-8`
/// @param updatedMs when it entered its state
/// @param heardMs when the other node was last heard from
/// @param state in the words of Valkey
/// @param message why it has failed, or an empty text
/// @param bytesUnderWay what was sent and is not confirmed yet
/// @param heldMs how long clients have waited for the slots
public record SlotMigrationInfo(
        String name,
        boolean leaves,
        String slots,
        String target,
        String source,
        long createdMs,
        long updatedMs,
        long heardMs,
        String state,
        String message,
        long bytesUnderWay,
        int retries,
        long heldMs) {}
