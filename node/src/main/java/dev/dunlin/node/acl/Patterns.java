// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Glob;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The keys, or the channels, of one selector: all of them, or those that match a pattern.
final class Patterns {
    private record Allowed(String text, Glob glob, Need need) {}

    private final Map<String, Integer> positions = new HashMap<>();
    private final List<Allowed> patterns = new ArrayList<>();
    private boolean all;

    Patterns copy() {
        var copy = new Patterns();
        copy.positions.putAll(positions);
        copy.patterns.addAll(patterns);
        copy.all = all;
        return copy;
    }

    void reset(boolean toAll) {
        all = toAll;
        patterns.clear();
        positions.clear();
    }

    boolean isAll() {
        return all;
    }

    /// Adds a pattern, or more permissions to one that is there.
    void add(String text, Need need) {
        Integer position = positions.putIfAbsent(text, patterns.size());
        if (position == null) {
            patterns.add(new Allowed(text, new Glob(text.getBytes(ISO_8859_1)), need));
        } else {
            Allowed old = patterns.get(position);
            patterns.set(
                    position,
                    new Allowed(
                            text,
                            old.glob,
                            Need.ofKey(
                                    old.need.reads || need.reads, old.need.writes || need.writes)));
        }
    }

    boolean matches(Need need, long address, int bytes) {
        for (int i = 0; i < patterns.size(); i++) {
            Allowed pattern = patterns.get(i);
            if (pattern.need.includes(need) && pattern.glob.matches(address, bytes)) {
                return true;
            }
        }
        return all;
    }

    /// {@return whether this very pattern is allowed}
    boolean contains(Need need, String text) {
        Integer position = positions.get(text);
        return all || (position != null && patterns.get(position).need.includes(need));
    }

    /// @param sign what the rules begin with
    String text(String sign) {
        return all
                ? sign + "*"
                : patterns.stream()
                        .map(pattern -> prefix(pattern.need) + sign + pattern.text)
                        .collect(Collectors.joining(" "));
    }

    private static String prefix(Need need) {
        return need == Need.READ ? "%R" : need == Need.WRITE ? "%W" : "";
    }
}
