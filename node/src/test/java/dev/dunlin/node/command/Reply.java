// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.RespParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One reply as it came over the wire: its type byte, its text, and for a collection its elements.
public record Reply(char type, String text, List<Reply> elements) {
    public static Reply read(InputStream in) throws IOException {
        return RespParser.read(
                in,
                (type, text, elements) -> {
                    if ("+-:,_#($=*%~>".indexOf(type) < 0) {
                        throw new IOException("reply of type " + type + ": " + text);
                    }
                    String quote = type == '$' || type == '=' ? "\"" : "";
                    return new Reply(type, text == null ? "nil" : quote + text + quote, elements);
                });
    }

    /// {@return the reply that these bytes are}
    static Reply of(byte[] bytes) {
        return Io.get(() -> read(new ByteArrayInputStream(bytes)));
    }

    public boolean isError() {
        return type == '-';
    }

    public long integer() {
        return Long.parseLong(text);
    }

    /// {@return the bytes of a string, one per char}
    public String string() {
        return text.startsWith("\"") ? text.substring(1, text.length() - 1) : text;
    }

    /// {@return the elements as strings}
    public List<String> strings() {
        return elements.stream().map(Reply::string).toList();
    }

    /// {@return the elements of a map, or of an array of pairs, by name}
    Map<String, Reply> fields() {
        Map<String, Reply> fields = new TreeMap<>();
        for (int i = 0; i < elements.size(); i += 2) {
            fields.put(elements.get(i).string(), elements.get(i + 1));
        }
        return fields;
    }

    /// {@return the same reply with its elements sorted, so that their order does not depend on the server}
    ///
    /// @param group how many elements belong together, such as 2 for field and value
    Reply sorted(int group) {
        List<List<Reply>> groups = new ArrayList<>();
        for (int i = 0; i < elements.size(); i += group) {
            groups.add(elements.subList(i, Math.min(elements.size(), i + group)));
        }
        groups.sort(Comparator.comparing(List::toString));
        return new Reply(type, text, groups.stream().flatMap(List::stream).toList());
    }

    /// {@return whether the other reply has the same elements, in any order}
    ///
    /// @param group how many elements belong together, such as 2 for field and value
    boolean hasSameElements(Reply other, int group) {
        return type == other.type
                && text.equals(other.text)
                && elements.size() == other.elements.size()
                && counts(group).equals(other.counts(group));
    }

    private Map<List<Reply>, Integer> counts(int group) {
        Map<List<Reply>, Integer> counts = new HashMap<>();
        for (int i = 0; i < elements.size(); i += group) {
            counts.merge(
                    elements.subList(i, Math.min(elements.size(), i + group)), 1, Integer::sum);
        }
        return counts;
    }

    @Override
    public String toString() {
        return type + text + (elements.isEmpty() ? "" : elements.toString());
    }
}
