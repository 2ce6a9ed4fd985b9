// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import java.util.List;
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

    private static List<String> words(String rules) {
        return SPACES.splitAsStream(rules).filter(word -> !word.isEmpty()).toList();
    }
}
