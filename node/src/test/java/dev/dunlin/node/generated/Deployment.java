// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The nodes that series run on: one standalone shard or a cluster of two, and a spare node that loads copies.
final class Deployment implements AutoCloseable {
    private final List<Server> servers = new ArrayList<>();
    private final List<Shard> shards = new ArrayList<>();
    private final Path directory;
    final Server spare;

    Deployment(Path directory, boolean clustered) throws Exception {
        this.directory = directory;
        spare = start("spare");
        String mode = "cluster-enabled " + (clustered ? "yes" : "no");
        for (int i = 0; i < (clustered ? 2 : 1); i++) {
            shards.add(
                    new Shard(
                            start("primary" + i, mode, "appendonly yes"),
                            start("replica" + i, mode)));
        }
        if (clustered) {
            formCluster();
        } else {
            TestNodes.follow(owner().replica.node, owner().primary.node.port());
        }
        for (Shard shard : shards) {
            // The first IDMPAUTO allocates a block that stays.
            shard.primary.admin.require(
                    "XADD {} IDMPAUTO producer * f v", shard == owner() ? Keys.TAG : "{t}");
            shard.primary.admin.require("FLUSHALL");
            shard.awaitIdle();
        }
        servers.forEach(Server::measureEmpty);
    }

    private Server start(String name, Object... directives) throws Exception {
        servers.add(new Server(directory.resolve(name), directives));
        return servers.getLast();
    }

    private void formCluster() {
        owner().primary.admin.require("CLUSTER ADDSLOTSRANGE 0 8191");
        other().primary.admin.require("CLUSTER ADDSLOTSRANGE 8192 16383");
        List<Node> members = servers.stream().skip(1).map(server -> server.node).toList();
        TestNodes.FORMATION.form(TestNodes.ports(members));
        shards.forEach(shard -> TestNodes.beginToReplicate(shard.replica.node, shard.primary.node));
        Await.until("the cluster is up", () -> members.stream().allMatch(TestNodes::isOk));
        shards.forEach(Shard::awaitReplica);
    }

    boolean clustered() {
        return shards.size() > 1;
    }

    List<Server> servers() {
        return servers;
    }

    List<Shard> shards() {
        return shards;
    }

    /// {@return the shard that has [Keys#SLOT]}
    Shard owner() {
        return shards.getFirst();
    }

    Shard other() {
        return shards.getLast();
    }

    /// Waits until all nodes know that the other shard has the slot.
    void awaitNewOwner() {
        Collections.reverse(shards);
        int port = owner().primary.node.port();
        for (Server member : servers.subList(1, servers.size())) {
            Await.until(
                    "the new owner is known",
                    () ->
                            member.admin.require("CLUSTER SLOTS").elements().stream()
                                    .map(Reply::elements)
                                    .anyMatch(range ->
                                            range.getFirst().text().equals(Keys.SLOT)
                                                    && range.get(2).elements().get(1).integer()
                                                            == port));
        }
    }

    /// Closes all nodes, also if one of them fails.
    @Override
    public void close() {
        CompletableFuture.allOf(
                        servers.stream()
                                .map(server ->
                                        CompletableFuture.runAsync(
                                                server::close, Thread.ofPlatform().daemon()::start))
                                .toArray(CompletableFuture[]::new))
                .join();
    }
}
