// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The users that an ACL file or the `user` lines of a redis.conf declare. No problem that it reports quotes a password.
final class Declarations {
    /// Gets what is wrong with a declaration. Reading goes on unless it throws.
    interface Findings {
        void error(IOException problem) throws IOException;

        void warning(String text);
    }

    /// Ignores warnings, which do not stop a start.
    private static final Findings QUIET =
            new Findings() {
                @Override
                public void error(IOException problem) throws IOException {
                    throw problem;
                }

                @Override
                public void warning(String ignored) {}
            };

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
            if (isBlankOrComment(words)) {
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

    private static boolean isBlankOrComment(List<String> words) {
        return words.isEmpty() || words.getFirst().startsWith("#");
    }

    /// {@return the users that count although the file has a mistake} A wrong line grants nothing, but ends the logins that it no longer allows.
    ///
    /// `default` stays as it is if no line names it, because it would otherwise get all rights.
    ///
    /// @param inUse the users that were declared so far
    static Map<String, Rights> salvage(String text, Users users, Map<String, Rights> inUse) {
        Map<String, List<List<String>>> linesByName =
                Stream.of(text.split("\n", -1))
                        .map(RuleText::words)
                        .filter(words -> !isBlankOrComment(words) && words.size() > 1)
                        .collect(
                                Collectors.groupingBy(
                                        words -> words.get(1),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        var all = new Declarations(users, QUIET);
        linesByName.forEach((name, lines) -> {
            if (lines.size() > 1 || !all.tryToAdd(lines.getFirst())) {
                Rights kept = inUse.get(name);
                if (kept != null) {
                    for (List<String> line : lines) {
                        kept = kept.withLoginsOf(line.subList(2, line.size()), users.catalog());
                    }
                    all.declared.put(name, kept);
                }
            }
        });
        all.declared.computeIfAbsent(User.DEFAULT, inUse::get);
        return all.declared;
    }

    /// {@return whether the words of a line have declared a user}
    private boolean tryToAdd(List<String> line) {
        if (!line.getFirst().equals("user")
                || String.join(" ", line).length() > Users.RULE_BYTES_MAX) {
            return false;
        }
        try {
            declare(line.get(1), line.subList(2, line.size()));
            return true;
        } catch (RuleException _) {
            return false;
        }
    }

    /// Throws what loading the text of an ACL file would.
    static void requireLoadable(String file, String text, Users users) throws IOException {
        var _ = ofFile(file, text, users, QUIET);
    }

    private static String invisibleIn(List<String> words) {
        return PlainText.invisibleIn(PlainText.shown(String.join(" ", words)));
    }

    private void declare(String name, List<String> rules) throws RuleException {
        Rights rights = users.declare(name, rules);
        if (declared.containsKey(name)) {
            throw new RuleException("Duplicate user '" + name + "'");
        }
        long withIt = heapBytes + name.length() + rights.heapBytes();
        users.requireRoom(withIt);
        heapBytes = withIt;
        declared.put(name, rights);
    }

    private void add(List<String> words, String place) throws IOException {
        String name = words.getFirst();
        try {
            declare(name, words.subList(1, words.size()));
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
