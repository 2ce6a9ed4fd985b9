// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.run.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The preloaded data of one slot. Pure.
///
/// A step is a transaction that changes the data and increments a counter. So the counter says what every element must be, whichever
/// steps a failover has lost.
final class SlotData {
    /// About what one element of each shape takes together in a snapshot.
    private static final int ROW_BYTES = 680;

    private final String tag;
    private final List<Shape> shapes;
    private final List<Shape> written;

    /// @param unwritten the number of a shape that no step changes, because snapshots treat such a value differently; from 5 on, none
    SlotData(String tag, long bytes, int unwritten, long seed) {
        this.tag = tag;
        Function<String, Elements> named =
                name -> new Elements(key(name), (int) (bytes / ROW_BYTES), seed);
        shapes =
                List.of(
                        new SmallKeys(named.apply("key")),
                        new LargeList(named.apply("list")),
                        new LargeHash(named.apply("hash")),
                        new LargeSortedSet(named.apply("zset")),
                        new LargeStream(named.apply("stream")));
        written =
                IntStream.range(0, shapes.size())
                        .filter(number -> number != unwritten)
                        .mapToObj(shapes::get)
                        .toList();
    }

    String tag() {
        return tag;
    }

    String counter() {
        return key("steps");
    }

    /// {@return batches of commands that store the data} They replace what an interrupted load has left.
    Stream<List<List<String>>> load() {
        List<List<String>> reset = new ArrayList<>();
        shapes.forEach(shape -> reset.add(command("UNLINK", shape.elements().key())));
        reset.add(command("SET", counter(), 0));
        return Stream.concat(
                Stream.of(reset),
                Shape.Page.upTo(shapes.getFirst().elements().count())
                        .map(page ->
                                shapes.stream()
                                        .flatMap(shape -> shape.load(page).stream())
                                        .toList()));
    }

    /// {@return the transaction of a step} The counter must be `step - 1`.
    List<List<String>> write(int step) {
        List<List<String>> commands = new ArrayList<>();
        commands.add(command("MULTI"));
        written.forEach(shape -> commands.addAll(shape.write(step)));
        commands.add(command("INCR", counter()));
        commands.add(command("EXEC"));
        return commands;
    }

    /// {@return the first difference of each shape from what it must be after this many steps}
    ///
    /// @param read gives the reply to a command
    List<String> differences(int steps, Function<List<String>, Reply> read) {
        Stream<Check> ofCounter = Stream.of(new Check(command("GET", counter()), command(steps)));
        return Stream.concat(
                        Stream.of(ofCounter),
                        shapes.stream()
                                .map(shape -> shape.checks(written.contains(shape) ? steps : 0)))
                .flatMap(checks ->
                        checks
                                .flatMap(check ->
                                        check.difference(read.apply(check.command())).stream())
                                .findFirst()
                                .stream())
                .toList();
    }

    private String key(String name) {
        return Workload.BULK_PREFIX + tag + name;
    }
}
