// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the server beside our node is, and what it can do.
///
/// @param redis the version of Redis that it is, or says to be compatible with: 702 for 7.2
/// @param valkey the version of Valkey, 901 for 9.1; 0 if it is Redis
/// @param commands the names of all its commands, in lower case
/// @param writes those of them that change keys
record Peer(int redis, int valkey, Set<String> commands, Set<String> writes) {
    static Peer of(RespConnection server) throws IOException {
        String info = server.call("INFO", "server").string();
        return new Peer(
                version("redis_version", info),
                version("valkey_version", info),
                names(server.call("COMMAND", "LIST")),
                names(server.call("COMMAND", "LIST", "FILTERBY", "ACLCAT", "write")));
    }

    /// {@return the names in a reply to COMMAND LIST, in lower case and sorted}
    static Set<String> names(Reply list) {
        Set<String> names = new TreeSet<>();
        list.elements().forEach(name -> names.add(name.string().toLowerCase(Locale.ROOT)));
        return names;
    }

    private static int version(String field, String info) {
        Matcher found = Pattern.compile(field + ":(\\d+)\\.(\\d+)").matcher(info);
        return found.find()
                ? 100 * Integer.parseInt(found.group(1)) + Integer.parseInt(found.group(2))
                : 0;
    }

    boolean isValkey() {
        return valkey > 0;
    }

    boolean has(String command) {
        return commands.contains(command.toLowerCase(Locale.ROOT));
    }

    boolean isWrite(String command) {
        return writes.contains(command.toLowerCase(Locale.ROOT));
    }
}
