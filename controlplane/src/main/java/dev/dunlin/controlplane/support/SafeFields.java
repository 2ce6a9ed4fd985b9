// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A list of the fields that a support bundle may have, with the form of each value.
///
/// A field that is not listed is only counted. Even its name may be a user's text: a script chooses that of an
/// `errorstat_` field. A value that lacks the listed form is withheld.
///
/// Thread: any; it is immutable.
final class SafeFields {
    static final String WITHHELD = "(withheld)";

    static final SafeFields INFO = new SafeFields("info.txt");
    static final SafeFields SETTINGS = new SafeFields("settings.txt");
    static final SafeFields DETAILS = new SafeFields("details.txt");

    private static final List<String> CAUSES = lines("causes.txt");
    private static final Pattern NUMBERS = Pattern.compile("yes|no|true|false|[-0-9.,%@ ]*");
    private static final Pattern WORDS = Pattern.compile("[-\\w .,:/+*$()\\[\\]]{0,1000}");
    private static final Pattern INDEX = Pattern.compile("\\d{1,9}$");
    private static final Pattern COMMAND = Pattern.compile("cmdstat_[-a-zA-Z_.|]{1,64}");

    private enum Form {
        /// Numbers, slot ranges, yes or no.
        NUMBER,
        /// A word that the server chooses, an id, or the address or place of a node.
        WORD,
        /// Only whether it is empty.
        PRESENCE,
        /// See [SafeFields#causes].
        ERROR,
        /// Pairs of `name=value` with commas between them, each judged by [SafeFields#DETAILS].
        PAIRS,
        /// The same with semicolons.
        RECORD
    }

    private final Map<String, Form> forms = new HashMap<>();

    /// Each line has a form, and then names. `N` at the end of a name stands for a number.
    private SafeFields(String resource) {
        for (String line : lines(resource)) {
            List<String> words = List.of(line.split(" ", -1));
            words.stream().skip(1).forEach(name -> forms.put(name, Form.valueOf(words.getFirst())));
        }
    }

    private static List<String> lines(String resource) {
        try (InputStream in =
                Objects.requireNonNull(SafeFields.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the listed fields, and the number of the others under the name [#WITHHELD]}
    Map<String, Object> filter(Map<String, String> fields) {
        var kept = new TreeMap<String, Object>();
        fields.forEach((name, value) ->
                formOf(name).ifPresent(form -> kept.put(name, value(form, value))));
        if (kept.size() < fields.size()) {
            kept.put(WITHHELD, fields.size() - kept.size());
        }
        return kept;
    }

    boolean lists(String name) {
        return forms.containsKey(name);
    }

    private Optional<Form> formOf(String name) {
        String family =
                COMMAND.matcher(name).matches()
                        ? "cmdstat_COMMAND"
                        : INDEX.matcher(name).replaceFirst("N");
        return Optional.ofNullable(forms.get(lists(name) ? name : family));
    }

    private static Object value(Form form, String value) {
        return value.isEmpty()
                ? ""
                : switch (form) {
                    case NUMBER -> NUMBERS.matcher(value).matches() ? value : WITHHELD;
                    case WORD -> word(value);
                    case PRESENCE -> "(set)";
                    case ERROR -> causes(value);
                    case PAIRS -> DETAILS.filter(pairs(Stream.of(value.split(",", -1)), "="));
                    case RECORD -> DETAILS.filter(pairs(Stream.of(value.split(";", -1)), "="));
                };
    }

    /// Only for a text whose source is known to be safe.
    static String word(String value) {
        return WORDS.matcher(value).matches() ? value : WITHHELD;
    }

    /// {@return the first value of each name}
    static Map<String, String> pairs(Stream<String> pairs, String separator) {
        return pairs.map(pair -> pair.split(separator, 2))
                .filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
    }

    /// {@return the well-known causes that a text mentions} Nothing is copied from it, because an error may quote a key
    /// or a password.
    static List<String> causes(String text) {
        String words = spaced(text.replace("%20", " "));
        return CAUSES.stream().filter(cause -> words.contains(spaced(cause))).toList();
    }

    private static String spaced(String text) {
        return " " + text.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", " ") + " ";
    }
}
