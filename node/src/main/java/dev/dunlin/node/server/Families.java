// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.Rows;
import dev.dunlin.node.command.TransactionCommands;
import dev.dunlin.node.command.acl.AclCommands;
import dev.dunlin.node.command.array.ArrayCommands;
import dev.dunlin.node.command.cluster.ClusterCommands;
import dev.dunlin.node.command.cluster.FailoverCommands;
import dev.dunlin.node.command.cluster.FeedCommands;
import dev.dunlin.node.command.cluster.ReplicationCommands;
import dev.dunlin.node.command.cluster.WaitCommands;
import dev.dunlin.node.command.connection.ClientCommands;
import dev.dunlin.node.command.connection.ConnectionCommands;
import dev.dunlin.node.command.generic.ExpiryCommands;
import dev.dunlin.node.command.generic.KeyCommands;
import dev.dunlin.node.command.generic.MigrationCommands;
import dev.dunlin.node.command.generic.ObjectCommands;
import dev.dunlin.node.command.generic.ScanCommands;
import dev.dunlin.node.command.generic.SortCommands;
import dev.dunlin.node.command.generic.StoredConfigCommands;
import dev.dunlin.node.command.hash.HashCommands;
import dev.dunlin.node.command.hash.HashExpiryCommands;
import dev.dunlin.node.command.json.JsonCommands;
import dev.dunlin.node.command.list.BlockingListCommands;
import dev.dunlin.node.command.list.ListCommands;
import dev.dunlin.node.command.pubsub.PubSubCommands;
import dev.dunlin.node.command.scripting.Scripting;
import dev.dunlin.node.command.sentinel.SentinelCommands;
import dev.dunlin.node.command.sentinel.SentinelPortCommands;
import dev.dunlin.node.command.server.AppendOnlyCommands;
import dev.dunlin.node.command.server.CommandCommands;
import dev.dunlin.node.command.server.ConfigCommands;
import dev.dunlin.node.command.server.DatabaseCommands;
import dev.dunlin.node.command.server.DebugCommands;
import dev.dunlin.node.command.server.HotKeyCommands;
import dev.dunlin.node.command.server.InfoCommands;
import dev.dunlin.node.command.server.LatencyCommands;
import dev.dunlin.node.command.server.MemoryCommands;
import dev.dunlin.node.command.server.ModuleCommands;
import dev.dunlin.node.command.server.PersistenceCommands;
import dev.dunlin.node.command.server.ReceiptCommands;
import dev.dunlin.node.command.server.ServerCommands;
import dev.dunlin.node.command.server.SetAsideCommands;
import dev.dunlin.node.command.server.ShutdownCommands;
import dev.dunlin.node.command.server.SlowlogCommands;
import dev.dunlin.node.command.set.SetCommands;
import dev.dunlin.node.command.sketch.BloomFilterCommands;
import dev.dunlin.node.command.sketch.CountMinSketchCommands;
import dev.dunlin.node.command.sketch.CuckooFilterCommands;
import dev.dunlin.node.command.sketch.TDigestCommands;
import dev.dunlin.node.command.sketch.TopKCommands;
import dev.dunlin.node.command.sortedset.BlockingSortedSetCommands;
import dev.dunlin.node.command.sortedset.GeoCommands;
import dev.dunlin.node.command.sortedset.SortedSetCommands;
import dev.dunlin.node.command.stream.StreamCommands;
import dev.dunlin.node.command.string.BitmapCommands;
import dev.dunlin.node.command.string.HyperLogLogCommands;
import dev.dunlin.node.command.string.StringCommands;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.vector.VectorSetCommands;
import java.util.ArrayList;
import java.util.List;

/// All command families of a node.
public final class Families {
    private Families() {}

    /// {@return each family's table} Nodes that start at the same time take turns, or each of them would link all handlers.
    public static synchronized List<List<Command>> all() {
        return List.of(
                StringCommands.table(),
                BitmapCommands.table(),
                HyperLogLogCommands.table(),
                HashCommands.table(),
                HashExpiryCommands.table(),
                SetCommands.table(),
                ListCommands.table(),
                BlockingListCommands.table(),
                SortedSetCommands.table(),
                BlockingSortedSetCommands.table(),
                SortCommands.table(),
                GeoCommands.table(),
                StreamCommands.table(),
                ArrayCommands.table(),
                BloomFilterCommands.table(),
                CountMinSketchCommands.table(),
                TopKCommands.table(),
                CuckooFilterCommands.table(),
                TDigestCommands.table(),
                VectorSetCommands.table(),
                JsonCommands.table(),
                KeyCommands.table(),
                ExpiryCommands.table(),
                ScanCommands.table(),
                ObjectCommands.table(),
                DatabaseCommands.table(),
                TransactionCommands.table(),
                PubSubCommands.table(),
                ConnectionCommands.table(),
                ClientCommands.table(),
                AclCommands.table(),
                InfoCommands.table(),
                CommandCommands.table(),
                ServerCommands.table(),
                PersistenceCommands.table(),
                SetAsideCommands.table(),
                ReceiptCommands.table(),
                AppendOnlyCommands.table(),
                WaitCommands.table(),
                ShutdownCommands.table(),
                FailoverCommands.table(),
                SlowlogCommands.table(),
                LatencyCommands.table(),
                HotKeyCommands.table(),
                ModuleCommands.table(),
                MemoryCommands.table(),
                ConfigCommands.table(),
                StoredConfigCommands.table(),
                DebugCommands.table(),
                ClusterCommands.table(),
                ReplicationCommands.table(),
                FeedCommands.table(),
                SentinelCommands.table(),
                MigrationCommands.table(),
                Scripting.table());
    }

    /// {@return the commands of the Sentinel port} None of them reads data, or shows or affects other clients.
    static synchronized List<List<Command>> ofSentinelPort() {
        List<Command> ofClient =
                new ArrayList<>(
                        only(
                                ClientCommands.table().getFirst().subcommands(),
                                "getname",
                                "id",
                                "info",
                                "reply",
                                "setinfo",
                                "setname"));
        ofClient.addAll(SentinelPortCommands.clientOptions());
        return List.of(
                SentinelCommands.table(),
                SentinelPortCommands.table(),
                only(ConnectionCommands.table(), "auth", "hello", "ping", "quit"),
                only(
                        PubSubCommands.table(),
                        "subscribe",
                        "psubscribe",
                        "unsubscribe",
                        "punsubscribe"),
                List.of(Rows.container("client", -2, "", ofClient)));
    }

    private static List<Command> only(List<Command> rows, String... names) {
        return rows.stream().filter(row -> List.of(names).contains(row.shortName())).toList();
    }
}
