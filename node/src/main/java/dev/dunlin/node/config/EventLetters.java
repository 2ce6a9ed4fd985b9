// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

/// The letters of `notify-keyspace-events`.
public final class EventLetters {
    /// The classes that `A` stands for.
    private static final String ALL = "g$lshzxetda";

    /// The other classes and the kinds of channels, in the order in which Redis prints them.
    private static final String OTHERS = "nocKEmSTIV";

    private EventLetters() {}

    /// {@return the letters with `A` replaced by its classes}
    public static String expand(String letters) {
        return letters.replace("A", ALL);
    }

    /// Returns the letters as CONFIG GET prints them. Redis leaves out `n`, `o` and `c` beside `A`
    /// although they are in effect. They are kept here, or a value that is read and set again would
    /// lose them.
    ///
    /// @throws IllegalArgumentException for an unknown letter
    static String normalize(String letters) {
        String given = expand(letters);
        if (given.chars().anyMatch(letter -> (ALL + OTHERS).indexOf(letter) < 0)) {
            throw new IllegalArgumentException(
                    "Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.");
        }
        var ordered = new StringBuilder();
        (ALL + OTHERS)
                .chars()
                .filter(letter -> given.indexOf(letter) >= 0)
                .forEach(ordered::appendCodePoint);
        return ordered.toString().replace(ALL, "A");
    }
}
