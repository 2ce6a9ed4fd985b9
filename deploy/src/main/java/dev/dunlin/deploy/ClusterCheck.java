// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.names.JvmNameCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Uses a cluster as a client does, for `helm test`: `ClusterCheck HOST:PORT SECONDS`, then the options of [Login].
///
/// All slots must be served, every node must answer, and a key must be written, read and deleted on
/// each primary. All nodes must have the same durability, and in lossless mode all must be in sync.
/// A cluster that is still forming gets `SECONDS` to become ready. The exit code is 0
/// when all of this works, 1 when it does not, with the reason printed, and 2 for a wrong command line.
public final class ClusterCheck {
    private static final int SLOTS = 16384;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Far more than it takes to find a key for each of 500 shards.
    private static final int KEYS_MAX = 200_000;

    private ClusterCheck() {}

    /// Runs and ends the process with the exit code.
    public static void main(String[] args) {
        JvmNameCache.turnOff();
        Optional<Login> login =
                args.length < 2
                        ? Optional.empty()
                        : Login.parse(List.of(args).subList(2, args.length));
        if (login.isEmpty() || HostPort.parse(args[0]) == null || !args[1].matches("\\d{1,6}")) {
            System.out.println("usage: ClusterCheck HOST:PORT SECONDS " + Login.USAGE);
            System.exit(2);
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(args[1]));
        String reason = "";
        while (true) {
            try {
                System.out.println(check(args[0], login.orElseThrow()));
                return;
            } catch (IOException e) {
                String now = String.valueOf(e.getMessage());
                if (!now.equals(reason)) {
                    System.out.println("not yet: " + now);
                }
                reason = now;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                System.out.println("failed: " + reason);
                System.exit(1);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /// {@return a line that says what works}
    ///
    /// @throws IOException with a message that says what does not work
    static String check(String address, Login login) throws IOException {
        try (var first = new RespConnection(address, login)) {
            String[] primaries = new String[SLOTS];
            Set<String> replicas = new HashSet<>();
            readSlots(first, primaries, replicas);
            Set<String> missing = new HashSet<>(List.of(primaries));
            int shards = missing.size();
            Map<String, RespConnection> connections = new HashMap<>();
            Map<String, String> modes = new TreeMap<>();
            try {
                for (int i = 0; i < KEYS_MAX && !missing.isEmpty(); i++) {
                    String key = "dunlin-check:" + i;
                    String primary = primaries[(int) first.number("CLUSTER", "KEYSLOT", key)];
                    if (missing.remove(primary)) {
                        var connection = new RespConnection(primary, login);
                        connections.put(primary, connection);
                        writeAndRead(connection, key);
                        modes.put(durability(connection, primary), primary);
                    }
                }
            } finally {
                for (RespConnection connection : connections.values()) {
                    connection.close();
                }
            }
            for (String replica : replicas) {
                try (var connection = new RespConnection(replica, login)) {
                    connection.expect("PONG", "PING");
                    modes.put(durability(connection, replica), replica);
                }
            }
            if (modes.size() > 1) {
                throw new IOException(
                        "the nodes differ in durability: "
                                + modes.entrySet().stream()
                                        .map(mode -> mode.getValue() + " is " + mode.getKey())
                                        .collect(Collectors.joining(", ")));
            }
            return "ok: %d slots on %d primaries with %d replicas; a key was written, read and deleted on each primary; durability: %s"
                    .formatted(SLOTS, shards, replicas.size(), String.join("", modes.keySet()));
        }
    }

    /// {@return the mode of the node's shard}
    private static String durability(RespConnection connection, String address) throws IOException {
        Map<String, String> info = connection.info("cluster");
        String mode = info.getOrDefault("durability_mode", "async");
        if (mode.equals("switching")) {
            throw new IOException(address + " is still changing its durability");
        }
        if (mode.equals("lossless") && !"1".equals(info.get("durability_in_sync"))) {
            throw new IOException(address + " is not in the in-sync set of its lossless shard");
        }
        return mode;
    }

    private static void writeAndRead(RespConnection connection, String key) throws IOException {
        // The key expires by itself if this program dies here.
        connection.expect("OK", "SET", key, "value", "EX", "60");
        connection.expect("value", "GET", key);
        connection.expect("1", "DEL", key);
    }

    /// Fills in the primary of each slot.
    private static void readSlots(RespConnection first, String[] primaries, Set<String> replicas)
            throws IOException {
        int served = 0;
        for (Object each : first.list("CLUSTER", "SLOTS")) {
            List<?> range = (List<?>) each;
            List<String> nodes = new ArrayList<>();
            for (Object node : range.subList(2, range.size())) {
                List<?> parts = (List<?>) node;
                nodes.add(HostPort.text(String.valueOf(parts.get(0)), (Long) parts.get(1)));
            }
            for (int slot = (int) (long) (Long) range.get(0); slot <= (Long) range.get(1); slot++) {
                primaries[slot] = nodes.getFirst();
                served++;
            }
            replicas.addAll(nodes.subList(1, nodes.size()));
        }
        if (served != SLOTS) {
            throw new IOException("only " + served + " of " + SLOTS + " slots are served");
        }
    }
}
