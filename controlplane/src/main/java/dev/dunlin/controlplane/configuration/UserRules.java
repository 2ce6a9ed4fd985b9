// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Combines the rules that an operator gives for a user with those that the user has.
public final class UserRules {
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /// A user's rules have three parts, and each is replaced as a whole.
    private enum Part {
        STATE,
        PASSWORDS,
        RIGHTS;

        static Part of(String rule) {
            if (rule.matches("(?i)on|off")) {
                return STATE;
            }
            return rule.matches("(?i)#.*|nopass|resetpass") ? PASSWORDS : RIGHTS;
        }
    }

    private UserRules() {}

    /// {@return whether a user with these rules from `ACL LIST` can do something without a password} PING does not count, because that is
    /// usual for the probes of a load balancer.
    public static boolean isOpen(List<String> rules) {
        return rules.contains("on")
                && rules.contains("nopass")
                && rules.stream()
                        .anyMatch(rule ->
                                (rule.startsWith("+") || rule.startsWith("("))
                                        && !rule.equals("+ping"));
    }

    /// {@return the new rules} A part for which `given` has no rule stays as it is. A new user is on.
    ///
    /// Throws `IllegalArgumentException` for a rule with a password in plain text, or one that would depend on the old rules.
    public static String combine(String present, List<String> given) {
        List<String> words = words(String.join(" ", given));
        if (words.stream().anyMatch(rule -> rule.matches("(?i)[><!].*|reset"))) {
            throw new IllegalArgumentException(
                    "the rules >, <, ! and reset are not accepted; give each password as # and its SHA-256");
        }
        var combined = new StringJoiner(" ");
        for (Part part : Part.values()) {
            List<String> rules = words.stream().filter(rule -> Part.of(rule) == part).toList();
            (rules.isEmpty()
                            ? words(present.isEmpty() ? "on" : present).stream()
                                    .filter(rule -> Part.of(rule) == part)
                                    .toList()
                            : rules)
                    .forEach(combined::add);
        }
        return combined.toString();
    }

    /// {@return whether the rules have all three parts, so that no old rules are needed}
    public static boolean isComplete(List<String> given) {
        return words(String.join(" ", given)).stream()
                .map(Part::of)
                .collect(Collectors.toSet())
                .containsAll(List.of(Part.values()));
    }

    /// {@return whether a user with these rules is on, but has no way to log in with a password}
    public static boolean lacksPassword(String rules) {
        List<String> words = words(rules);
        return !words.contains("off")
                && words.stream().noneMatch(rule -> rule.matches("(?i)#.*|nopass"));
    }

    static boolean isOff(String rules) {
        return words(rules).stream().anyMatch("off"::equalsIgnoreCase);
    }

    static boolean grantsCommands(String rules) {
        return rights(rules).stream().anyMatch(rule -> rule.startsWith("+"));
    }

    /// {@return the hashes, or `nopass`}
    static Set<String> passwords(String rules) {
        return words(rules).stream()
                .filter(rule -> Part.of(rule) == Part.PASSWORDS)
                .collect(Collectors.toSet());
    }

    /// {@return the rules of `before` that allow something and that `after` lacks, and the rules with which `after` forbids more}
    ///
    /// It compares words, as nodes print them. So it may name a command that a new category still allows.
    static List<String> narrowed(String before, String after) {
        List<String> old = rights(before);
        List<String> now = rights(after);
        var lost = new ArrayList<String>();
        for (String rule : old) {
            String all =
                    switch (rule.charAt(0)) {
                        case '+' -> "+@all";
                        case '~', '%' -> "~*";
                        case '&' -> "&*";
                        default -> "";
                    };
            if (!all.isEmpty() && !now.contains(rule) && !now.contains(all)) {
                lost.add("without " + rule);
            }
        }
        for (String rule : now) {
            if (rule.matches("-(?!@all$).*|db=.*|resetdbs")
                    && !old.contains(rule)
                    && grantsCommands(before)) {
                lost.add("with " + rule);
            }
        }
        return lost;
    }

    private static List<String> rights(String rules) {
        return words(rules.replaceAll("(^| )\\(|\\)( |$)", " ")).stream()
                .filter(rule -> Part.of(rule) == Part.RIGHTS)
                .toList();
    }

    private static List<String> words(String rules) {
        return SPACES.splitAsStream(rules).filter(word -> !word.isEmpty()).toList();
    }
}
