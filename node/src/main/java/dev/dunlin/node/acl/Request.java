// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import org.jspecify.annotations.Nullable;

/// A command as selectors see it. It tells its keys, channels and databases only to a selector that restricts them.
public interface Request {
    /// Stands for the database of a command that changes all of them.
    int ALL_DATABASES = -1;

    /// {@return the command's number in the [Catalog]}
    int command();

    /// {@return whether every user may use the command, as with AUTH}
    boolean isOpenToAll();

    boolean hasFirstArgument(String lowerCase);

    /// {@return the first database that the selector does not allow, or null}
    @Nullable Denial checkDatabases(Selector selector);

    /// {@return the first key or channel that the selector does not allow, or null}
    @Nullable Denial checkNames(Selector selector);
}
