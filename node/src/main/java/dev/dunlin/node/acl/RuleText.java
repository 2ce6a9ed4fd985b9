// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// How rules are cut into words.
final class RuleText {
    private RuleText() {}

    static boolean isWord(String text) {
        return text.chars().noneMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
    }

    static String requireWord(String text) throws RuleException {
        if (!isWord(text)) {
            throw new RuleException(RuleException.SYNTAX);
        }
        return text;
    }

    static List<String> words(String line) {
        return Arrays.stream(line.split("\\s+", -1)).filter(word -> !word.isEmpty()).toList();
    }

    /// {@return the text with only its ASCII letters changed; the other characters are bytes of unknown meaning}
    static String lowerCase(String text) {
        var lower = new StringBuilder(text.length());
        text.chars().forEach(c -> lower.append((char) (c < 128 ? Character.toLowerCase(c) : c)));
        return lower.toString();
    }

    /// Refuses a selector that an ACL file could not hold, because there the first word that ends with `)` ends the selector.
    static void requireSavable(List<String> words) throws RuleException {
        for (String rule : rules(words)) {
            if (rule.startsWith("(")
                    && words(rule.substring(1, rule.length() - 1)).stream()
                            .anyMatch(word -> word.endsWith(")"))) {
                throw new RuleException(
                                "A rule in a selector cannot end with ')'; remove that parenthesis, or write it as '[)]'")
                        .in(rule);
            }
        }
    }

    /// {@return the rules that these words are: those from `(` to `)` are one}
    static List<String> rules(List<String> words) throws RuleException {
        List<String> rules = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < words.size(); i++) {
            if (!words.get(first).startsWith("(") || words.get(i).endsWith(")")) {
                rules.add(String.join(" ", words.subList(first, i + 1)));
                first = i + 1;
            }
        }
        if (first < words.size()) {
            throw new RuleException(
                    "Unmatched parenthesis in acl selector starting at '"
                            + words.get(first)
                            + "'.");
        }
        return rules;
    }
}
