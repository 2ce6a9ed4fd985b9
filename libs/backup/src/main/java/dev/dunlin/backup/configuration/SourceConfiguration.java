// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.configuration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.formats.codec.ConfigWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The modules, directives and users of a running server or cluster, as the lines of a redis.conf.
///
/// @param text has passwords; one char for each byte
/// @param refusals what the server would not show
/// @param cluster whether the source is a cluster
public record SourceConfiguration(String text, List<String> refusals, boolean cluster) {
    /// The users come from ACL LIST, and the role is not a setting of the new nodes.
    private static final Set<String> LEFT_OUT = Set.of("aclfile", "replicaof", "slaveof");

    /// Reads the first primary.
    public static SourceConfiguration of(Servers source) throws IOException {
        Shard shard = source.shards().getFirst();
        Set<String> lines = new LinkedHashSet<>();
        List<String> refusals = new ArrayList<>();
        for (Object module : ask(source, shard, refusals, "MODULE", "LIST")) {
            List<?> fields = module instanceof List<?> pairs ? pairs : List.of();
            int path = fields.indexOf("path") + 1;
            // A built-in module has no file.
            if (path > 0 && path < fields.size() && fields.get(path).toString().contains(".")) {
                lines.add("loadmodule " + quoted(fields.get(path)));
            }
        }
        List<?> settings = ask(source, shard, refusals, "CONFIG", "GET", "*");
        for (int i = 0; i + 1 < settings.size(); i += 2) {
            String name = settings.get(i).toString();
            if (!LEFT_OUT.contains(name) && !settings.get(i + 1).toString().isEmpty()) {
                lines.add(quoted(name).replace("\"", "") + " " + quoted(settings.get(i + 1)));
            }
        }
        ask(source, shard, refusals, "ACL", "LIST")
                .forEach(user -> lines.add(userLine(user.toString())));
        return new SourceConfiguration(
                String.join("\n", lines),
                refusals,
                source.info(shard).number("cluster_enabled") != 0);
    }

    /// A key pattern may have quotes, which mean nothing in ACL LIST.
    private static String userLine(String listed) {
        List<String> words = new ArrayList<>();
        for (String word : listed.split(" ", -1)) {
            words.add(word.matches("[!-~&&[^\"']]*") ? word : quoted(word));
        }
        return String.join(" ", words);
    }

    private static String quoted(Object word) {
        return ConfigWords.quote(word.toString().getBytes(ISO_8859_1));
    }

    private static List<?> ask(
            Servers source, Shard shard, List<String> refusals, String... command)
            throws IOException {
        Object reply = source.ask(shard.address(), link -> link.attempt((Object[]) command));
        if (reply instanceof Link.Refusal(String why)) {
            refusals.add(command[0] + " " + command[1] + " (" + why.split(" ", 2)[0] + ")");
        }
        return reply instanceof List<?> items ? items : List.of();
    }

    @Override
    public String toString() {
        return "the configuration of the source";
    }
}
