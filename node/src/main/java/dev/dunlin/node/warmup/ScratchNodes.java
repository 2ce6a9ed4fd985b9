// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.node.process.ProcessLog;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/// A [ScratchNode] that stands alone, or a cluster of them that serves at once. They log only errors, as warnings of the warm-up.
///
/// Thread: one owner.
final class ScratchNodes implements AutoCloseable {
    // The members: a primary with all slots, its replica, and a primary without slots.
    static final int OWNER = 0;
    static final int REPLICA = 1;
    static final int EMPTY = 2;

    private final Runnable unmute =
            ProcessLog.mute("in a scratch node of the warm-up, not in the real node: ");
    private final String password = UUID.randomUUID().toString();
    private final List<ScratchNode> nodes = new ArrayList<>();
    private final Path parent;
    private final List<String> options;
    private boolean clustered;
    private boolean replicated;
    private boolean lossless;

    /// @param options of each node, as on the command line
    ScratchNodes(List<String> options) {
        this(temporaryDirectory(System.getenv()), options);
    }

    /// @param parent gets a directory for each node
    ScratchNodes(Path parent, List<String> options) {
        this.parent = parent;
        this.options = options;
    }

    /// {@return the JVM's temporary directory} On Linux the JVM ignores `TMPDIR`, so that replaces its default here.
    static Path temporaryDirectory(Map<String, String> environment) {
        String named = environment.getOrDefault("TMPDIR", "");
        String ofJvm = System.getProperty("java.io.tmpdir");
        boolean replaces =
                ofJvm.equals("/tmp") && !named.isEmpty() && new File(named).isDirectory();
        return Path.of(replaces ? named : ofJvm).toAbsolutePath();
    }

    ScratchNode startAlone() throws IOException {
        nodes.add(new ScratchNode(parent, password));
        get(OWNER).start(options);
        return get(OWNER);
    }

    /// Starts the members up to `last`, and returns the owner when it serves. It first has to hear from its replica.
    ScratchNode startCluster(int last) throws IOException {
        clustered = true;
        while (nodes.size() <= last) {
            nodes.add(new ScratchNode(parent, password));
        }
        for (int i = 0; i <= last; i++) {
            start(i, get(i).join(nodesConf(i)));
        }
        try (var owner = get(OWNER).connect()) {
            owner.await("DEL any");
        }
        return get(OWNER);
    }

    /// Starts those members up to `last` that do not run yet. They join after this returns. Only a cluster has [#EMPTY].
    ///
    /// The owner must not know them earlier: after its start, it would wait for its replica.
    private void grow(int last) throws IOException {
        for (int i = nodes.size(); i <= last; i++) {
            nodes.add(new ScratchNode(parent, password));
            if (clustered) {
                start(i, get(i).join(nodesConf(i)));
                try (var owner = get(OWNER).connect()) {
                    owner.ask("CLUSTER MEET 127.0.0.1 " + get(i).port() + " " + get(i).busPort());
                }
            } else {
                start(i, List.of("--replicaof", "127.0.0.1", Integer.toString(get(OWNER).port())));
            }
        }
    }

    private void start(int member, List<String> own) throws IOException {
        get(member).start(Stream.concat(own.stream(), options.stream()).toList());
    }

    /// Takes the next steps towards an owner with a replica that is in sync. It waits for none of them, so call it again.
    ///
    /// @param wantsLossless only for a cluster
    /// @return whether that is reached
    boolean complete(boolean wantsLossless) throws IOException {
        // A lossless shard needs three keepers.
        grow(wantsLossless ? EMPTY : REPLICA);
        if (!replicated) {
            try (var owner = get(OWNER).connect()) {
                replicated = owner.number("WAIT 1 1") == 1;
            }
        }
        if (replicated && wantsLossless && !lossless) {
            try (var owner = get(OWNER).connect();
                    var replica = get(REPLICA).connect()) {
                lossless =
                        replica.succeeds("CONFIG SET appendonly yes")
                                && owner.succeeds("CONFIG SET appendonly yes")
                                && owner.succeeds("CLUSTER DURABILITY LOSSLESS");
            }
        }
        return replicated && (lossless || !wantsLossless);
    }

    /// Ticks by the clock are too few for the compilers to notice their code.
    void tick() {
        nodes.forEach(ScratchNode::tick);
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
            closeFrom(0);
        } finally {
            unmute.run();
        }
    }

    /// Closes the last node first. A failure does not leave the others running.
    private void closeFrom(int member) throws IOException {
        if (member < nodes.size()) {
            try (var _ = get(member)) {
                closeFrom(member + 1);
            }
        }
    }
}
