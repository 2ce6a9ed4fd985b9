// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.node.process.ProcessLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// A [ScratchNode] that stands alone, or a cluster of them that serves at once. They log only errors.
///
/// Thread: one owner.
final class ScratchNodes implements AutoCloseable {
    // The members of a cluster: a primary with all slots, one with none, and a replica of the
    // first.
    static final int OWNER = 0;
    static final int EMPTY = 1;
    static final int REPLICA = 2;

    private final Runnable unmute = ProcessLog.mute();
    private final String password = UUID.randomUUID().toString();
    private final List<ScratchNode> nodes = new ArrayList<>();

    /// @param options as on the command line
    ScratchNode startAlone(List<String> options) throws IOException {
        nodes.add(new ScratchNode(password));
        nodes.getFirst().start(options);
        return nodes.getFirst();
    }

    /// Starts the members up to `last`, and returns the owner.
    ScratchNode startCluster(int last, List<String> options) throws IOException {
        while (nodes.size() <= last) {
            nodes.add(new ScratchNode(password));
        }
        for (int i = 0; i <= last; i++) {
            get(i).start(
                            Stream.concat(get(i).join(nodesConf(i)).stream(), options.stream())
                                    .toList());
        }
        return get(OWNER);
    }

    ScratchNode get(int member) {
        return nodes.get(member);
    }

    private String nodesConf(int myself) {
        var text = new StringBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            text.append(get(i).id() + " " + get(i).address() + (i == myself ? " myself," : " "));
            text.append(
                    switch (i) {
                        case OWNER -> "master - 0 0 1 connected 0-16383\n";
                        case EMPTY -> "master - 0 0 2 connected\n";
                        default -> "slave " + get(OWNER).id() + " 0 0 1 connected\n";
                    });
        }
        return text + "vars currentEpoch 2 lastVoteEpoch 0\n";
    }

    @Override
    public void close() throws IOException {
        try {
            for (ScratchNode node : nodes.reversed()) {
                node.close();
            }
        } finally {
            unmute.run();
        }
    }
}
