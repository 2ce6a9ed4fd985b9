// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A command, the slot of its keys, and the reply that it must get.
public record Request(int slot, List<byte[]> words, Reply expected) {
    /// Matches every reply but an error.
    static final Reply ANY = new Reply.Status("any reply");

    private static final int QUOTED_WORDS = 2;

    /// {@return a command that may get any reply but an error} A word is a byte array, or is sent as its text.
    public static Request of(int slot, Object... words) {
        return of(slot, Arrays.asList(words));
    }

    static Request of(int slot, List<Object> words) {
        List<byte[]> encoded = new ArrayList<>(words.size());
        for (Object word : words) {
            encoded.add(bytes(word));
        }
        return new Request(slot, encoded, ANY);
    }

    /// {@return the same command with this reply} A number stands for an integer, a list for an array, and text or bytes for a bulk string.
    public Request expecting(Object reply) {
        return new Request(slot, words, reply(reply));
    }

    /// Checks the reply that a server gave.
    ///
    /// @throws IOException with the first difference
    public void check(Reply actual) throws IOException {
        check(actual, false);
    }

    /// @param evicts whether nil may stand for a value
    /// @return how often it did
    int check(Reply actual, boolean evicts) throws IOException {
        return compare(expected, actual, evicts, 0);
    }

    private int compare(Reply wanted, Reply actual, boolean evicts, int index) throws IOException {
        if (evicts && wanted instanceof Reply.Bulk && actual instanceof Reply.NilBulk) {
            return 1;
        }
        if (wanted instanceof Reply.Array(var all)
                && actual instanceof Reply.Array(var found)
                && all.size() == found.size()) {
            int missing = 0;
            for (int i = 0; i < all.size(); i++) {
                missing += compare(all.get(i), found.get(i), evicts, i);
            }
            return missing;
        }
        boolean matches =
                switch (actual) {
                    case Reply.Failure(var error) ->
                            throw new IOException(name() + " failed: " + error);
                    case Reply.Bulk(var found) when wanted instanceof Reply.Bulk(var bytes) ->
                            Arrays.equals(bytes, found);
                    default -> wanted.equals(ANY) || wanted.equals(actual);
                };
        if (!matches) {
            String difference =
                    wanted.line().equals(actual.line())
                            ? "has other bytes"
                            : "is " + actual.line() + ", not " + wanted.line();
            throw new IOException(
                    "data differs: item %d of the reply to %s %s"
                            .formatted(index, name(), difference));
        }
        return 0;
    }

    private String name() {
        return words.stream()
                .limit(QUOTED_WORDS)
                .map(word -> new String(word, ISO_8859_1))
                .collect(Collectors.joining(" "));
    }

    private static Reply reply(Object value) {
        return switch (value) {
            case byte[] bytes -> new Reply.Bulk(bytes);
            case Number number -> new Reply.Int(number.longValue());
            case Reply reply -> reply;
            case List<?> items -> new Reply.Array(items.stream().map(Request::reply).toList());
            default -> new Reply.Bulk(bytes(value));
        };
    }

    private static byte[] bytes(Object word) {
        return word instanceof byte[] bytes ? bytes : word.toString().getBytes(ISO_8859_1);
    }
}
