// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import java.io.IOException;
import java.util.List;

/// `dunlin-node --warm-up`: exercises scratch nodes while the launcher records the classes that are loaded, and how methods behave. So later
/// starts find the classes already linked, and the JVM compiles hot methods earlier and for the usual case.
///
/// Thread: the caller's.
public final class Recording {
    /// Enough for the methods of the hot path to show their usual behaviour, but few enough to take only some seconds.
    /// Tests need only the classes, and ask for fewer.
    private static final int ROUNDS = Integer.getInteger("dunlin.recordingRounds", 1500);

    private static final int MOVES = 100;
    private static final int SLOTS_PER_MOVE = 20;

    private static final int ROUNDS_PER_LONG_READ = 40;
    private static final int ROUNDS_PER_SAVE = 25;

    /// The JVM treats a method as hot when it is called often, however long each call takes. So there are many short reads and few long ones.
    private static final List<String> OFTEN =
            List.of(
                    "SADD members:## member#",
                    "SMEMBERS members:##",
                    "LRANGE list 0 30",
                    "ZRANGE sorted 0 30",
                    "XRANGE stream - + COUNT 30",
                    "SET text:##### " + "long-enough-to-be-compressed,".repeat(2),
                    "EVAL " + UsualRequests.SCRIPT + " 2 k{#}# job 1");

    /// The scripts have another text each time, because parsing and compiling have to be warm as well. The function makes the second one compiled at once.
    private static final List<String> SELDOM =
            List.of(
                    "EVAL " + UsualRequests.SCRIPT + "--#### 2 k{#}# job 1",
                    "EVAL local\tf=function()end\t" + UsualRequests.SCRIPT + "--#### 2 k{#}# job 1",
                    "LRANGE list 0 -1",
                    "SMEMBERS set",
                    "ZRANGE sorted 0 -1 WITHSCORES",
                    "XRANGE stream - +");

    private Recording() {}

    public static void run() throws IOException {
        exerciseLosslessWithTls();
        exerciseCluster();
        exerciseAlone();
    }

    private static void exerciseCluster() throws IOException {
        try (var nodes =
                new ScratchNodes(
                        List.of(
                                "--appendonly",
                                "yes",
                                "--cluster-manual-failover-timeout",
                                "30000",
                                "--maxmemory",
                                "1gb"))) {
            ScratchNode owner = nodes.startCluster(ScratchNodes.EMPTY);
            try (var exercise = new Exercise(owner);
                    var moves = new MigrationExercise(owner, nodes.get(ScratchNodes.EMPTY));
                    var client = owner.connect()) {
                client.await("WAIT 1 100", 1);
                rounds(nodes, exercise, ROUNDS / 2);
                client.await("BGREWRITEAOF");
                rounds(nodes, exercise, ROUNDS / 50);
                client.ask("INFO", "CLUSTER NODES", "CLUSTER SLOTS", "CLUSTER SHARDS", "FLUSHALL");
                for (int i = 1; i <= MOVES; i++) {
                    moves.keyByKey();
                    if (i % SLOTS_PER_MOVE == 0) {
                        moves.whole(SLOTS_PER_MOVE);
                    }
                }
            }
            failOver(nodes.get(ScratchNodes.REPLICA));
        }
    }

    private static void exerciseLosslessWithTls() throws IOException {
        try (var nodes = new ScratchNodes(List.of("--appendonly", "yes"))) {
            ScratchNode owner = nodes.startCluster(ScratchNodes.EMPTY);
            owner.offerTls();
            try (var exercise = new Exercise(owner);
                    var client = owner.connect();
                    var replica = nodes.get(ScratchNodes.REPLICA).connect()) {
                client.await("WAIT 1 100", 1);
                client.await("CLUSTER DURABILITY LOSSLESS");
                rounds(nodes, exercise, ROUNDS / 6);
                // Only a few, because each waits for the disk.
                client.ask("CONFIG SET appendfsync always");
                replica.ask("CONFIG SET appendfsync always");
                rounds(nodes, exercise, ROUNDS / 50);
            }
        }
    }

    private static void rounds(ScratchNodes nodes, Exercise exercise, int count)
            throws IOException {
        for (int i = 0; i < count; i++) {
            exercise.round();
            nodes.tick();
        }
    }

    /// Clients wait during a planned failover, so its classes must be loaded and linked already.
    private static void failOver(ScratchNode replica) throws IOException {
        try (var client = replica.connect()) {
            client.ask("INFO");
            client.expectError("SET redirected 1");
            client.await("CLUSTER FAILOVER");
            client.await("WAIT 1 100", 1);
        }
    }

    private static void exerciseAlone() throws IOException {
        try (var nodes = new ScratchNodes(List.of("--enable-debug-command", "yes"));
                var exercise = new Exercise(nodes.startAlone());
                var client = nodes.get(ScratchNodes.OWNER).connect()) {
            var often = new Pipeline(OFTEN);
            var seldom = new Pipeline(SELDOM);
            while (exercise.rounds() < ROUNDS / 2) {
                exercise.round();
                client.send(exercise.rounds() % ROUNDS_PER_LONG_READ == 0 ? seldom : often);
                client.awaitReplies();
                if (exercise.rounds() % ROUNDS_PER_SAVE == 0) {
                    boolean _ = client.succeeds("BGSAVE");
                }
            }
            LoadExercise.run(client, ROUNDS / 2);
            client.ask("FLUSHALL");
        }
    }
}
