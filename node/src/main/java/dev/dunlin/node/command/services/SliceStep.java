// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

/// The steps of `RESTORE key ttl payload [REPLACE] SLICE step`, with which Dunlin nodes send each other a long value (ADR 5).
public enum SliceStep {
    /// Asks for the target's limit of a request, in bytes. Other servers answer with a syntax error. With RESTORE,
    /// a node also answers if it is full, is a standby, or does not serve the key.
    PROBE,
    /// Applies the payload to a key whose slot the connection imports atomically.
    APPLY,
    /// Begins a value of MIGRATE under a temporary key.
    BEGIN,
    /// Applies the payload to the temporary key.
    ADD,
    /// Gives the temporary key its name and its TTL.
    END,
    /// Deletes the temporary key.
    ABORT
}
