// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

/// What a log says about the writes to a key that follow its first undone write, and are not undone themselves.
public enum LaterWrite {
    NONE,
    /// There is one before the end of the undo. A further undone write, such as RENAME, may have carried its result to another key.
    BETWEEN,
    /// There are only some after the end of the undo.
    AFTER
}
