// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.store.value.json.JsonRoutes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// Redis compares routes as text, with a comma between the steps. So JSON.SET and JSON.DEL leave out the member `a,b`
/// there if `a` matches too.
final class JoinedRoutes implements JsonRoutes.Steps {
    private static final int MATCH_HEAP_BYTES = 80;

    private record Joined(String text, int match) {}

    private final StringBuilder text = new StringBuilder();

    private JoinedRoutes() {}

    /// {@return the matches that Redis takes to lie inside others}
    ///
    /// @param work gets the bytes that are compared
    static BitSet inside(JsonRoutes routes, LongConsumer work) {
        int[] matches =
                IntStream.range(0, routes.count())
                        .filter(i -> routes.original(i) != NONE)
                        .toArray();
        var length = new StaticPath.Length();
        Arrays.stream(matches).forEach(i -> routes.walk(routes.original(i), length));
        work.accept(length.bytes);
        HeapRoom.require(2 * length.bytes + (long) MATCH_HEAP_BYTES * matches.length);
        List<Joined> sorted =
                Arrays.stream(matches)
                        .mapToObj(i -> join(routes, i))
                        .sorted(Comparator.comparing(Joined::text))
                        .toList();
        var inside = new BitSet();
        String outer = null;
        for (Joined each : sorted) {
            if (outer == null || !each.text.startsWith(outer)) {
                outer = each.text;
            }
            inside.set(each.match, each.text.length() > outer.length());
        }
        return inside;
    }

    private static Joined join(JsonRoutes routes, int match) {
        var steps = new JoinedRoutes();
        routes.walk(routes.original(match), steps);
        return new Joined(steps.text.toString(), match);
    }

    @Override
    public void index(int index) {
        text.append(index).append(',');
    }

    @Override
    public void name(long address, int bytes) {
        text.append(ISO_8859_1.decode(Memory.buffer(address, bytes))).append(',');
    }
}
