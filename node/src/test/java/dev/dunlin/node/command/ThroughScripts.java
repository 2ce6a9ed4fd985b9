// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A server that is sent its commands by scripts, which pass on the replies: as they are, or after a conversion there and back.
record ThroughScripts(DifferentialRun.Server server, Peer peer) implements DifferentialRun.Server {
    private static final String[] SCRIPTS = {
        "return redis.pcall(unpack(ARGV))",
        "return redis.call(unpack(ARGV))",
        "return cmsgpack.unpack(cmsgpack.pack(redis.pcall(unpack(ARGV))))",
        "return cjson.decode(cjson.encode({redis.pcall(unpack(ARGV))}))[1]",
        // These return tables with names, whose order is another one in Valkey, and where Redis 8.8
        // has more names.
        "redis.setresp(3) return redis.pcall(unpack(ARGV))",
        "redis.setresp(3) return cmsgpack.unpack(cmsgpack.pack(redis.pcall(unpack(ARGV))))",
    };
    private static final int WITHOUT_NAMES = 4;

    /// They prepare the servers for a comparison, and scripts may not send them.
    private static final Set<String> NOT_IN_SCRIPTS =
            Set.of("CONFIG", "DEBUG", "DISCARD", "EVAL", "SELECT", "UNWATCH");

    /// Known differences of the first two can be told only while a reply is as the server sent it. For the others it is chance in
    /// which order a script sees their names.
    private static final String PLAIN = "(?i)command|[hsz]?scan|.*\\.info";

    /// What an error says of the script in which it was raised.
    private static final String PLACE = " script: ([0-9a-f]+, )?on @user_script:1\\.";

    @Override
    public void send(List<List<String>> commands) throws IOException {
        server.send(commands.stream().map(this::script).toList());
    }

    private List<String> script(List<String> command) {
        if (NOT_IN_SCRIPTS.contains(command.getFirst().toUpperCase(Locale.ROOT))) {
            return command;
        }
        int scripts =
                peer.isValkey()
                                || (peer.has("xnack")
                                        && command.getFirst().equalsIgnoreCase("XINFO"))
                        ? WITHOUT_NAMES
                        : SCRIPTS.length;
        // Chosen by the command, so that both servers run the same.
        int number =
                command.getFirst().matches(PLAIN) ? 0 : Math.floorMod(command.hashCode(), scripts);
        List<String> words = new ArrayList<>(List.of("EVAL", SCRIPTS[number], "0"));
        words.addAll(command);
        return words;
    }

    @Override
    public byte[] readBytes() throws IOException {
        byte[] reply = server.readBytes();
        return reply[0] == '-'
                ? inRedis(new String(reply, ISO_8859_1))
                        .replaceFirst(PLACE, "")
                        .getBytes(ISO_8859_1)
                : reply;
    }

    /// {@return an error of Valkey as Redis words it}
    static String inRedis(String reply) {
        return reply.replace("for this call", "for this redis lib call")
                .replace("Unknown command called", "Unknown Redis command called")
                .replace("calling command", "calling Redis command")
                .replace("Command arguments must", "Lua redis lib command arguments must")
                .replace("This Valkey command", "This Redis command");
    }
}
