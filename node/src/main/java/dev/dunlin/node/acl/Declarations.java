// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The users that an ACL file or the `user` lines of a redis.conf declare. No problem that it reports quotes a password.
final class Declarations {
    /// Gets what is wrong with a declaration. Reading goes on unless it throws.
    interface Findings {
        void error(IOException problem) throws IOException;

        void warning(String text);
    }

    private final Users users;
    private final Findings findings;
    private final Map<String, Rights> declared = new HashMap<>();
    private long heapBytes;

    private Declarations(Users users, Findings findings) {
        this.users = users;
        this.findings = findings;
    }

    /// @param lines each a name and its rules
    static Map<String, Rights> ofConfiguration(
            List<List<String>> lines, Users users, Findings findings) throws IOException {
        var all = new Declarations(users, findings);
        for (List<String> line : lines) {
            all.add(line, "Error in user declaration '" + line.getFirst() + "'");
        }
        return all.declared;
    }

    /// Unlike Redis, skips comments.
    static Map<String, Rights> ofFile(String file, String text, Users users, Findings findings)
            throws IOException {
        var all = new Declarations(users, findings);
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            String place = file + ":" + (i + 1);
            if (lines[i].length() > Users.RULE_BYTES_MAX) {
                throw new IOException(place + " is longer than 1 MB");
            }
            List<String> words = RuleText.words(lines[i]);
            if (words.isEmpty() || words.getFirst().startsWith("#")) {
                continue;
            }
            if (!words.getFirst().equals("user") || words.size() < 2) {
                throw new IOException(
                        place
                                + " should start with user keyword followed by the username"
                                + invisibleIn(words));
            }
            if (all.declared.containsKey(words.get(1))) {
                throw new IOException(
                        "WARNING: Duplicate user '" + words.get(1) + "' found on line " + (i + 1));
            }
            all.add(words.subList(1, words.size()), place);
        }
        return all.declared;
    }

    /// Throws what loading the text of an ACL file would.
    static void requireLoadable(String file, String text, Users users) throws IOException {
        var _ =
                ofFile(
                        file,
                        text,
                        users,
                        new Findings() {
                            @Override
                            public void error(IOException problem) throws IOException {
                                throw problem;
                            }

                            // They do not stop a start.
                            @Override
                            public void warning(String ignored) {}
                        });
    }

    private static String invisibleIn(List<String> words) {
        return PlainText.invisibleIn(PlainText.shown(String.join(" ", words)));
    }

    private void add(List<String> words, String place) throws IOException {
        String name = words.getFirst();
        try {
            Rights rights = users.declare(name, words.subList(1, words.size()));
            if (declared.put(name, rights) != null) {
                throw new RuleException("Duplicate user '" + name + "'");
            }
            heapBytes += name.length() + rights.heapBytes();
            users.requireRoom(heapBytes);
        } catch (RuleException e) {
            findings.error(
                    new IOException(place + ": " + e.withoutSecrets() + invisibleIn(words), e));
        }
        List<String> unused =
                words.stream()
                        .skip(1)
                        .flatMap(word -> Stream.of(word.toLowerCase(Locale.ROOT).split("[ ()]")))
                        .filter(rule ->
                                rule.matches("[+-].+")
                                        && users.catalog().isMissing(rule.substring(1)))
                        .toList();
        if (!unused.isEmpty()) {
            findings.warning(
                    "the ACL rules "
                            + String.join(" ", unused)
                            + " of the user "
                            + name
                            + " have no effect: Dunlin does not have these commands");
        }
    }
}
