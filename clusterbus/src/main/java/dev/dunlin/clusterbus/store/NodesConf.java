// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.KeptRecordText;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.PersistedNode;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.stream.Collectors;

/// The text of nodes.conf.
///
/// ```
/// <id> <ip:port@busPort,[hostname][,name=value]*> <flags> <primary|-> <ping-sent> <pong-received> <epoch> <link> [slot ...]
/// record shard=<id> promised=4 ...       one for each shard, while any is lossless; see KeptRecordText
/// vars currentEpoch 6 lastVoteEpoch 5 [lost <id>]... [cluster <identity>] [record shard=<id>/promised=4/...]...
/// ```
///
/// [NodesConfFile] adds a checksum to the last line.
///
/// It is written in the form of Redis 7.2, which Valkey 8 reads too; files of Redis 7.0 are read as
/// well.
///
/// The file has the plain port in front and the other one in `tls-port`, whichever is the main one.
/// Methods take `tls-cluster` as `tls`.
///
/// Thread: stateless.
public final class NodesConf {
    static final String SHARD_ID = "shard-id";
    static final String NODENAME = "nodename";
    static final String TLS_PORT = "tls-port";
    static final String TCP_PORT = "tcp-port";

    static final String RECORD = "record";
    static final String VARS = "vars";

    /// Takes the place of the spaces in a record that is a variable.
    static final char FIELD_SEPARATOR = '/';

    static final String CURRENT_EPOCH = "currentEpoch";
    static final String LAST_VOTE_EPOCH = "lastVoteEpoch";
    static final String LOST = "lost";
    static final String CLUSTER = "cluster";

    static final String NO_PRIMARY = "-";
    static final String CONNECTED = "connected";
    static final String DISCONNECTED = "disconnected";

    private NodesConf() {}

    /// {@return the state that `text` holds}
    public static PersistedState read(String text, boolean tls) throws NodesConfException {
        return new NodesConfReader(tls).read(text);
    }

    /// {@return the whole file}
    public static String write(PersistedState state, boolean tls) {
        var text = new StringBuilder();
        for (PersistedNode node : state.nodes()) {
            appendNode(text, node, tls);
            if (node.flags().isMyself()) {
                for (OpenSlot open : state.openSlots()) {
                    text.append(' ').append(open);
                }
            }
            text.append('\n');
        }
        boolean needsLines = state.records().stream().anyMatch(kept -> isInForce(kept, state));
        for (KeptRecord kept : needsLines ? state.records() : List.<KeptRecord>of()) {
            text.append(RECORD).append(' ').append(KeptRecordText.format(kept)).append('\n');
        }
        text.append(VARS).append(' ');
        text.append(CURRENT_EPOCH).append(' ').append(state.currentEpoch()).append(' ');
        text.append(LAST_VOTE_EPOCH).append(' ').append(state.lastVoteEpoch());
        state.lost().forEach(id -> text.append(' ').append(LOST).append(' ').append(id));
        if (state.identity() != null) {
            text.append(' ').append(CLUSTER).append(' ').append(state.identity().text());
        }
        for (KeptRecord kept : needsLines ? List.<KeptRecord>of() : state.records()) {
            text.append(' ').append(RECORD).append(' ');
            text.append(KeptRecordText.format(kept).replace(' ', FIELD_SEPARATOR));
        }
        return text.append('\n').toString();
    }

    /// {@return whether a server that ignores this record could lose writes} Redis refuses a file with a `record` line, and skips a variable.
    private static boolean isInForce(KeptRecord kept, PersistedState state) {
        ShardRecord record = kept.activeRecord();
        return record != null
                && (record.protectsData() || !record.lossless())
                && state.nodes().stream().anyMatch(node -> record.shard().equals(node.shardId()));
    }

    private static void appendNode(StringBuilder text, PersistedNode node, boolean tls) {
        text.append(node.id()).append(' ');
        appendAddress(text, node, tls);
        text.append(' ').append(node.flags().text());
        text.append(' ').append(node.primary() == null ? NO_PRIMARY : node.primary().value());
        text.append(' ').append(node.pingSentMs());
        text.append(' ').append(node.pongReceivedMs());
        text.append(' ').append(node.configEpoch());
        text.append(' ').append(node.connected() ? CONNECTED : DISCONNECTED);
        if (!node.slots().isEmpty()) {
            text.append(' ')
                    .append(
                            node.slots().ranges().stream()
                                    .map(SlotRange::toString)
                                    .collect(Collectors.joining(" ")));
        }
    }

    private static void appendAddress(StringBuilder text, PersistedNode node, boolean tls) {
        NodeAddress address = tls ? node.address().withPortsSwapped() : node.address();
        text.append(address.ip()).append(':').append(address.port());
        text.append('@').append(address.busPort()).append(',');
        if (address.hostname() != null) {
            text.append(address.hostname());
        }
        if (node.humanNodename() != null) {
            text.append(',').append(NODENAME).append('=').append(node.humanNodename());
        }
        text.append(',').append(TLS_PORT).append('=').append(address.secondaryPort());
        if (node.shardId() != null) {
            text.append(',').append(SHARD_ID).append('=').append(node.shardId());
        }
    }
}
