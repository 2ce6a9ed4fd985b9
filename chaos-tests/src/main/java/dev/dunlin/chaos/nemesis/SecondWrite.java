// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.NotInjectedException.require;
import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Writes a key twice, so that the first write is committed while the second is only on the primary, and then reads it.
///
/// ```
/// steps     0      1      2      3      4      5      6      7      8      9      10
/// replicas  |------ asleep ------| acknowledge 1             |------ asleep ------ ... close the link, unread
/// primary          SET 1  |------------------------- asleep ----------------------| SET 2, commit 1, GET
/// ```
///
/// A sleep and the command after it are one transaction, so the node reads no socket between them. If a step comes late, both writes
/// are committed or neither, and the checks still hold. The operations are judged as a register. Thread: the fault's own.
public final class SecondWrite implements AutoCloseable {
    private static final String WORKLOAD = "register";
    private static final int STEPS_PER_NODE_TIMEOUT = 32;

    private final String key;
    private final long stepMs;
    private final JudgedClient first;
    private final JudgedClient second;
    private final JudgedClient reader;
    private final List<RawRespClient> replicas = new ArrayList<>();

    SecondWrite(FaultContext context, ChaosNode primary, List<ChaosNode> held, String tag) {
        key = context.nemesis.newKey(tag);
        stepMs = context.nodeTimeoutMs() / STEPS_PER_NODE_TIMEOUT;
        Duration timeout = Duration.ofMillis(context.nodeTimeoutMs() / 2);
        first = context.nemesis.client(context.cluster, primary, timeout);
        second = context.nemesis.client(context.cluster, primary, timeout);
        reader = context.nemesis.client(context.cluster, primary, timeout);
        held.forEach(node ->
                replicas.add(context.cluster.client(node.address(), NodeProbe.GROUP, timeout)));
    }

    /// {@return the read of one of the [Nemesis#keys]}
    public static Request read(String key) {
        return new Request(WORKLOAD, Event.READ, key, "", List.of(command("GET", key)));
    }

    /// @param replacePrimary is called while the read waits, or has shown the second write
    void play(Runnable replacePrimary) {
        require(
                first.tryConnect()
                        && second.tryConnect()
                        && reader.tryConnect()
                        && replicas.stream().allMatch(replica -> replica.invoke("PING").isOk()),
                "a member of the shard does not answer");
        Deadline start = Deadline.in(0);
        sendToReplicas(List.of(sleep(3)));
        awaitStep(start, 1);
        JudgedClient.Pending one = first.begin(write("1", List.of(command("SET", key, "1"))));
        awaitStep(start, 2);
        JudgedClient.Pending two =
                second.begin(
                        write("2", afterSleep(8, command("SET", key, "2")))
                                .withResult(SecondWrite::lastOf));
        awaitStep(start, 7);
        sendToReplicas(afterSleep(16, command("CLIENT", "KILL", "TYPE", "master")));
        var _ = first.await(one);
        var reading =
                CompletableFuture.runAsync(
                        () -> reader.send(read(key)), Thread::startVirtualThread);
        try {
            Deadline.sleep(2 * stepMs);
            replacePrimary.run();
        } finally {
            var _ = second.await(two);
            reading.join();
        }
    }

    @Override
    public void close() {
        List.of(first, second, reader).forEach(JudgedClient::close);
        replicas.forEach(RawRespClient::close);
    }

    private Request write(String value, List<List<String>> commands) {
        return new Request(WORKLOAD, Event.WRITE, key, value, commands);
    }

    private static String lastOf(Reply reply) {
        return (reply instanceof Reply.Array(List<Reply> items) ? items.getLast() : reply).asText();
    }

    private List<String> sleep(int steps) {
        return command("DEBUG", "SLEEP", steps * stepMs / 1000.0);
    }

    private List<List<String>> afterSleep(int steps, List<String> next) {
        return List.of(command("MULTI"), sleep(steps), next, command("EXEC"));
    }

    /// Nobody waits for the replies. A replica that another fault has cut off only gets both writes.
    private void sendToReplicas(List<List<String>> commands) {
        replicas.forEach(replica -> replica.sendAll(commands));
    }

    private void awaitStep(Deadline start, int step) {
        Deadline.sleep(start.plus(step * stepMs).remainingMs());
    }
}
