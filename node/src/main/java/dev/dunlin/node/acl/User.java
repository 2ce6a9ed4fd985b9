// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.cluster.UserCounters;
import java.util.List;
import java.util.stream.Stream;

/// A name with rights. Clients keep the user that they have logged in as, so new rights hold from their next command on.
///
/// Thread: owned by the node's loop.
public final class User {
    public static final String DEFAULT = "default";

    private final String name;
    private final UserStats stats = new UserStats();
    private Rights rights = new Rights(false);
    private boolean unrestricted;

    User(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public UserStats stats() {
        return stats;
    }

    public UserCounters counters() {
        return stats.read(name);
    }

    public Rights rights() {
        return rights;
    }

    void rights(Rights changed) {
        rights = changed;
        unrestricted = changed.selectors().getFirst().allowsEverything();
    }

    /// {@return whether its commands need no check}
    public boolean isUnrestricted() {
        return unrestricted;
    }

    /// {@return whether the key patterns and databases of some selector let it read this key}
    public boolean mayRead(int database, long key, int keyBytes) {
        for (Selector selector : rights.selectors()) {
            if (selector.allowsDatabase(database) && selector.allows(Need.READ, key, keyBytes)) {
                return true;
            }
        }
        return false;
    }

    /// {@return a name and its rules}
    static List<String> declaration(String name, Rights rights) {
        return Stream.concat(Stream.of(name), rights.rules().stream()).toList();
    }

    /// {@return the user as a line of an ACL file}
    public String line() {
        return line(declaration(name, rights));
    }

    public static String line(List<String> declaration) {
        return "user " + String.join(" ", declaration);
    }
}
