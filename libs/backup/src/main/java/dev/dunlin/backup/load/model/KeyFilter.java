// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.base.text.Escapes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses keys by name. An exclusion wins over a match.
///
/// @param included a key must match one of these; none for all keys
/// @param excluded a key must match none of these
public record KeyFilter(List<KeyPattern> included, List<KeyPattern> excluded) {
    public static final KeyFilter ALL = new KeyFilter(List.of(), List.of());

    private static final int NAMED_MAX = 10;

    public static KeyFilter of(KeyPattern only) {
        return new KeyFilter(List.of(only), List.of());
    }

    public boolean takes(byte[] key) {
        boolean isExcluded = anyMatches(excluded, key);
        return (included.isEmpty() || anyMatches(included, key)) && !isExcluded;
    }

    /// {@return whether it would take the key without its exclusions} For a key that may be gone at the end of a log, and so is no
    /// proof that a `--match` chooses anything.
    public boolean includes(byte[] key) {
        return included.isEmpty() || included.stream().anyMatch(each -> each.wouldMatch(key));
    }

    /// Takes a key that the source has had at any time, which is proof enough that an exclusion is spelled right.
    public void noteExisted(byte[] key) {
        excluded.stream().filter(each -> !each.hasMatched()).forEach(each -> each.matches(key));
    }

    /// {@return whether it takes all data but the excluded keys, and so also the functions}
    public boolean onlyExcludes() {
        return included.isEmpty();
    }

    /// {@return a filter that takes the same keys, and no functions}
    public KeyFilter withoutFunctions() {
        return onlyExcludes() ? new KeyFilter(List.of(KeyPattern.implied()), excluded) : this;
    }

    /// {@return the patterns that have matched no key so far, which are probably mistyped; empty if there is none}
    public Optional<Guess> unmatched() {
        return Stream.concat(
                        unmatched("--match", included, "matches no key"),
                        unmatched("--exclude", excluded, "leaves out no key"))
                .reduce((first, second) -> first + "; " + second)
                .map(Guess::ofUnmatched);
    }

    private static Stream<String> unmatched(String option, List<KeyPattern> patterns, String what) {
        List<KeyPattern> all = patterns.stream().filter(pattern -> !pattern.hasMatched()).toList();
        Stream<String> named =
                all.stream()
                        .limit(NAMED_MAX)
                        .map(pattern ->
                                option
                                        + " \""
                                        + Escapes.hex(pattern.text(), Character::isISOControl)
                                        + "\" "
                                        + what);
        return all.size() <= NAMED_MAX
                ? named
                : Stream.concat(
                        named,
                        Stream.of(
                                "each of "
                                        + (all.size() - NAMED_MAX)
                                        + " more "
                                        + option
                                        + " patterns "
                                        + what));
    }

    /// After a match it still tries the patterns that have had none, for [#unmatched()].
    private static boolean anyMatches(List<KeyPattern> patterns, byte[] key) {
        boolean found = false;
        for (KeyPattern pattern : patterns) {
            if (!found || !pattern.hasMatched()) {
                found |= pattern.matches(key);
            }
        }
        return found;
    }
}
