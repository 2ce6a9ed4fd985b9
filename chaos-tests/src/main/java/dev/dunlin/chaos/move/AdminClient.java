// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Sends commands to one node, each of which must succeed.
///
/// Thread: one owner.
final class AdminClient implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Set<String> ENDED = Set.of("success", "failed", "cancelled");
    private static final int IN_FLIGHT = 200;

    private final ChaosNode node;
    private final RawRespClient client;

    AdminClient(Cluster cluster, ChaosNode node) {
        this.node = node;
        this.client =
                new RawRespClient(
                        node.address(), cluster.target().clientAddress(NodeProbe.GROUP), TIMEOUT);
    }

    /// {@return a hash tag, with braces, for each of the first slots}
    static List<String> tags(int slots) {
        return IntStream.range(0, slots)
                .mapToObj(slot -> "{" + HashSlot.tagWithin(slot, slot) + "}")
                .toList();
    }

    static boolean hasEnded(String state) {
        return ENDED.contains(state);
    }

    ChaosNode node() {
        return node;
    }

    String address() {
        return node.address().getHostString() + ":" + node.address().getPort();
    }

    boolean isPrimary() {
        return list("ROLE").getFirst().asText().equals("master");
    }

    String id() {
        return call("CLUSTER", "MYID").asText();
    }

    /// {@return the outcome of a command that may fail}
    Outcome attempt(String... command) {
        return client.invoke(command);
    }

    Reply call(String... command) {
        return require(client.invoke(command));
    }

    List<Reply> list(String... command) {
        return ((Reply.Array) call(command)).items();
    }

    long number(String... command) {
        return ((Reply.Int) call(command)).value();
    }

    /// Sends `count` commands, many at a time.
    void callAll(int count, IntFunction<String[]> command) {
        for (int first = 0; first < count; first += IN_FLIGHT) {
            int end = Math.min(count, first + IN_FLIGHT);
            for (int i = first; i < end; i++) {
                client.send(command.apply(i)).ifPresent(this::require);
            }
            for (int i = first; i < end; i++) {
                require(client.receive());
            }
        }
    }

    private Reply require(Outcome outcome) {
        if (outcome instanceof Outcome.Ok(Reply reply)) {
            return reply;
        }
        throw new HarnessException(node.name() + " has not carried out a command: " + outcome);
    }

    void migrateSlots(int slots, AdminClient target) {
        call(
                "CLUSTER",
                "MIGRATESLOTS",
                "SLOTSRANGE",
                "0",
                Integer.toString(slots - 1),
                "NODE",
                target.id());
    }

    /// {@return a field of the latest move of whole slots; empty if there was none}
    String latestMove(String field) {
        List<Reply> moves = list("CLUSTER", "GETSLOTMIGRATIONS");
        if (moves.isEmpty()) {
            return "";
        }
        List<Reply> fields = ((Reply.Array) moves.getFirst()).items();
        return fields.get(fields.indexOf(new Reply.Bulk(field)) + 1).asText();
    }

    /// Closes the connection; the next command opens another.
    @Override
    public void close() {
        client.close();
    }
}
