// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Checks that no read shows a change before it is committed.
///
/// It runs the reads, holds commits back, makes the change, and sends each read again on a connection of its own. A read that the
/// primary answers now must get the same reply as before.
final class ReadsBeforeCommit implements AutoCloseable {
    /// A read with a random result, such as SRANDMEMBER, does not give the same reply so often.
    private static final int REPETITIONS = 100;

    record Read(int database, List<String> words) {}

    private final LosslessShard shard;
    private final Connection observer;
    private final Map<Integer, List<Connection>> readers = new HashMap<>();

    ReadsBeforeCommit(LosslessShard shard) {
        this.shard = shard;
        this.observer = shard.connect();
    }

    /// @param change returns when it has run; it may have changed nothing
    Outcome check(List<Read> reads, Runnable change, String description) {
        // The first round deletes what has expired.
        ask(reads);
        List<Reply> before = ask(reads);
        List<Connection> connections =
                IntStream.range(0, reads.size())
                        .mapToObj(i -> reader(reads.get(i).database(), i))
                        .toList();
        List<Integer> answered;
        boolean changed;
        shard.holdCommits();
        try {
            change.run();
            for (int i = 0; i < reads.size(); i++) {
                connections.get(i).send(List.of(reads.get(i).words()));
            }
            shard.awaitTurns();
            changed = shard.hasUncommitted();
            answered =
                    IntStream.range(0, reads.size())
                            .filter(i -> connections.get(i).hasReply())
                            .boxed()
                            .toList();
        } finally {
            shard.releaseCommits();
        }
        List<Reply> meanwhile =
                IntStream.range(0, reads.size())
                        .mapToObj(i ->
                                connections
                                        .get(i)
                                        .repliesTo(List.of(reads.get(i).words()))
                                        .getFirst())
                        .toList();
        for (int i : changed ? answered : List.<Integer>of()) {
            requireUnchanged(reads.get(i), before.get(i), meanwhile.get(i), description);
        }
        return new Outcome(changed, answered.stream().map(reads::get).toList());
    }

    /// @param changed whether there was anything to commit
    /// @param answered the reads that were answered before the commit
    record Outcome(boolean changed, List<Read> answered) {}

    private void requireUnchanged(Read read, Reply before, Reply meanwhile, String description) {
        Violation.Kind.UNCOMMITTED_READ.unless(
                meanwhile.equals(before)
                        || hasOnlyAged(read, before, meanwhile)
                        || !ask(Collections.nCopies(REPETITIONS, read)).stream()
                                .allMatch(meanwhile::equals),
                () ->
                        "%.300s%nwas shown before its commit by %.300s in database %d:%n%.300s%nin place of%n%.300s"
                                .formatted(
                                        description,
                                        Series.line(read.words()),
                                        read.database(),
                                        meanwhile,
                                        before));
    }

    /// An idle time grows by itself, and a write would set it back.
    private static boolean hasOnlyAged(Read read, Reply before, Reply meanwhile) {
        return read.words().stream().anyMatch("idletime"::equalsIgnoreCase)
                && before.type() == ':'
                && meanwhile.type() == ':'
                && meanwhile.integer() > before.integer();
    }

    private List<Reply> ask(List<Read> reads) {
        List<List<String>> requests = new ArrayList<>();
        for (Read read : reads) {
            requests.add(List.of("SELECT", "" + read.database()));
            requests.add(read.words());
        }
        List<Reply> replies = observer.callAll(requests);
        return IntStream.range(0, reads.size()).mapToObj(i -> replies.get(2 * i + 1)).toList();
    }

    private Connection reader(int database, int index) {
        List<Connection> all = readers.computeIfAbsent(database, _ -> new ArrayList<>());
        while (all.size() <= index) {
            all.add(shard.connect());
            all.getLast().require("SELECT " + database);
        }
        return all.get(index);
    }

    @Override
    public void close() {
        observer.close();
        readers.values().forEach(all -> all.forEach(Connection::close));
    }
}
