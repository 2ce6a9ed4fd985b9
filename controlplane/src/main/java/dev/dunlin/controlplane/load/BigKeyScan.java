// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.nodeclient.Round;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the biggest keys of a cluster with SCAN and MEMORY USAGE, a batch from each primary at a time. It also sums all keys.
///
/// A key whose slot moves during the scan may be missed, and the sums count a key twice if SCAN returns it twice.
///
/// Thread: the caller's; it asks the nodes and blocks.
public final class BigKeyScan {
    /// A batch holds up a node's clients for about a millisecond.
    private static final String BATCH_KEYS = "500";

    /// @param name one character for each byte
    public record BigKey(HostPort primary, int database, String name, String type, long bytes) {}

    /// Where the scan of one primary stands.
    private static final class Position {
        private final Deque<Integer> databases;
        private String cursor = "0";
        private long scanned;

        Position(List<Integer> databases) {
            this.databases = new ArrayDeque<>(databases);
        }
    }

    private record Size(int database, String name, long bytes) {}

    /// @param keys the big ones
    /// @param sizes those of all keys that still exist
    private record Batch(List<BigKey> keys, List<Size> sizes, @Nullable NodeException failure) {}

    private final NodeClient client;
    private final Round round;
    private final int keysMax;
    private final Map<HostPort, Position> positions = new TreeMap<>();
    private final KeySums sums = new KeySums();
    private List<BigKey> biggest = List.of();

    public BigKeyScan(NodeClient client, Round round, Collection<HostPort> primaries, int keysMax)
            throws NodeException {
        this.client = client;
        this.round = round;
        this.keysMax = keysMax;
        for (HostPort primary : primaries) {
            positions.put(primary, new Position(client.databases(primary)));
        }
    }

    /// Scans one more batch on each primary. {@return false if there was nothing left to scan}
    public boolean advance() throws NodeException {
        List<HostPort> unfinished =
                positions.entrySet().stream()
                        .filter(node -> !node.getValue().databases.isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        long floor = biggest.size() < keysMax ? 0 : biggest.getLast().bytes();
        var found = new LinkedHashMap<List<Object>, BigKey>();
        // SCAN may return a key twice.
        biggest.forEach(key -> found.put(List.of(key.database(), key.name()), key));
        for (Batch batch : round.ask(unfinished, node -> batch(node, floor)).values()) {
            if (batch.failure() != null) {
                throw batch.failure();
            }
            batch.sizes().forEach(key -> sums.add(key.database(), key.name(), key.bytes()));
            batch.keys().forEach(key -> found.put(List.of(key.database(), key.name()), key));
        }
        biggest =
                found.values().stream()
                        .sorted(Comparator.comparingLong(BigKey::bytes).reversed())
                        .limit(keysMax)
                        .toList();
        return !unfinished.isEmpty();
    }

    private Batch batch(HostPort node, long floor) {
        try {
            return scan(node, Objects.requireNonNull(positions.get(node)), floor);
        } catch (NodeException e) {
            return new Batch(List.of(), List.of(), e);
        }
    }

    /// {@return the next batch, whose big keys are those above `floor`}
    private Batch scan(HostPort node, Position position, long floor) throws NodeException {
        int database = position.databases.getFirst();
        List<Reply> page =
                send(node, database, List.of(List.of("SCAN", position.cursor, "COUNT", BATCH_KEYS)))
                        .getFirst()
                        .list();
        if (page.size() != 2) {
            throw new NodeException(
                    node, NodeException.Reason.MALFORMED, "SCAN did not return a cursor and keys");
        }
        position.cursor = page.getFirst().string();
        if (position.cursor.equals("0")) {
            position.databases.removeFirst();
        }
        List<String> names = page.getLast().list().stream().map(Reply::string).toList();
        position.scanned += names.size();
        List<Reply> sizes =
                send(
                        node,
                        database,
                        names.stream().map(name -> List.of("MEMORY", "USAGE", name)).toList());
        List<Integer> big =
                IntStream.range(0, names.size())
                        .filter(i -> sizes.get(i).number() > floor)
                        .boxed()
                        .toList();
        List<Reply> types =
                send(node, database, big.stream().map(i -> List.of("TYPE", names.get(i))).toList());
        List<BigKey> keys =
                IntStream.range(0, big.size())
                        .mapToObj(i ->
                                new BigKey(
                                        node,
                                        database,
                                        names.get(big.get(i)),
                                        types.get(i).string(),
                                        sizes.get(big.get(i)).number()))
                        .toList();
        return new Batch(
                keys,
                IntStream.range(0, names.size())
                        .mapToObj(i -> new Size(database, names.get(i), sizes.get(i).number()))
                        .filter(key -> key.bytes() > 0)
                        .toList(),
                null);
    }

    /// Throws errors, except the redirects for keys that have moved.
    private List<Reply> send(HostPort node, int database, List<List<String>> commands)
            throws NodeException {
        List<Reply> replies = client.pipeline(node, database, commands);
        for (Reply reply : replies) {
            if (reply instanceof Reply.Failed(String text)
                    && NodeException.replied(node, text).reason() != NodeException.Reason.MOVED) {
                throw NodeException.replied(node, text);
            }
        }
        return replies;
    }

    public long scanned() {
        return positions.values().stream().mapToLong(position -> position.scanned).sum();
    }

    public KeySums sums() {
        return sums;
    }

    /// {@return the biggest keys so far, the biggest first}
    public List<BigKey> biggest() {
        return biggest;
    }
}
