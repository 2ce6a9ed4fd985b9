// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// Finds the words that somebody may have meant who typed one that does not exist.
public final class Suggestions {
    private static final int MOST = 3;

    /// A shorter word is part of too many others.
    private static final int PART_LENGTH_MIN = 3;

    private Suggestions() {}

    private record Near(String word, int distance) {}

    /// {@return the words of `known` that are like `typed`, the nearest first}
    public static List<String> of(String typed, Collection<String> known) {
        String bare = withoutDashes(typed);
        // One mistake in a short word, one more for every four letters.
        int most = 1 + bare.length() / 4;
        return known.stream()
                .map(word -> new Near(word, distance(bare, withoutDashes(word))))
                .filter(near -> near.distance <= most)
                .sorted(Comparator.comparingInt(Near::distance).thenComparing(Near::word))
                .map(Near::word)
                .limit(MOST)
                .toList();
    }

    private static String withoutDashes(String word) {
        return word.replaceFirst("^-+", "");
    }

    /// {@return how many letters are missing, too many, wrong or swapped with the next; 1 if one
    /// word is a part of the other}
    private static int distance(String typed, String word) {
        if (typed.equals(word)) {
            return 0;
        }
        if (typed.length() >= PART_LENGTH_MIN && word.contains(typed)) {
            return 1;
        }
        int[][] cost = new int[typed.length() + 1][word.length() + 1];
        for (int i = 0; i <= typed.length(); i++) {
            for (int j = 0; j <= word.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int wrong = typed.charAt(i - 1) == word.charAt(j - 1) ? 0 : 1;
                cost[i][j] =
                        Math.min(
                                cost[i - 1][j - 1] + wrong,
                                1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
                boolean swapped =
                        i > 1
                                && j > 1
                                && typed.charAt(i - 1) == word.charAt(j - 2)
                                && typed.charAt(i - 2) == word.charAt(j - 1);
                if (swapped) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[typed.length()][word.length()];
    }
}
