// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A text of the form `name=value;name=value`. A name may repeat, and unknown names are ignored, so a later release can add some.
///
/// The methods that read throw `IllegalArgumentException` for a text that does not fit.
public final class Fields {
    private final List<Map.Entry<String, String>> pairs = new ArrayList<>();

    public static Fields parse(String text) {
        var fields = new Fields();
        for (String pair : text.split(";", -1)) {
            String[] halves = split(pair, "=", 2);
            fields.add(halves[0], halves[1]);
        }
        return fields;
    }

    /// {@return so many parts of a value} The last one may contain the separator.
    public static String[] split(String text, String separator, int count) {
        String[] parts = text.split(separator, count);
        if (parts.length != count) {
            throw new IllegalArgumentException("a value lacks a part");
        }
        return parts;
    }

    public Fields add(String name, Object value) {
        pairs.add(Map.entry(name, value.toString()));
        return this;
    }

    public Fields addAll(String name, Collection<?> values) {
        values.forEach(value -> add(name, value));
        return this;
    }

    public <T> Fields addAll(String name, Collection<T> values, Function<T, String> encoder) {
        return addAll(name, values.stream().map(encoder).toList());
    }

    public <T> List<T> all(String name, Function<String, T> parser) {
        return pairs.stream()
                .filter(pair -> pair.getKey().equals(name))
                .map(pair -> parser.apply(pair.getValue()))
                .toList();
    }

    /// {@return the value of a field that may be absent, as in older stored texts}
    public Optional<String> optional(String name) {
        return all(name, Function.identity()).stream().findFirst();
    }

    public String text(String name) {
        List<String> values = all(name, Function.identity());
        if (values.size() != 1) {
            throw new IllegalArgumentException("there must be one " + name);
        }
        return values.getFirst();
    }

    public long number(String name) {
        return Long.parseLong(text(name));
    }

    public boolean flag(String name) {
        return Boolean.parseBoolean(text(name));
    }

    public SlotSet slots(String name) {
        return SlotSet.parse(text(name));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return pairs.stream()
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining(";"));
    }

    @Override
    public String toString() {
        return encode();
    }
}
