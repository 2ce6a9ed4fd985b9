// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Restarts of a node that has lost files.
final class RestartFaults {
    private enum Selection {
        ALL,
        DATA;

        boolean contains(Path file) {
            return this == ALL || !file.toString().startsWith("nodes.conf");
        }
    }

    private RestartFaults() {}

    static Fault oldFiles(FaultContext context) {
        return fromCopy(context, Selection.DATA, "earlier data files, current nodes.conf");
    }

    static Fault oldDirectory(FaultContext context) {
        return fromCopy(context, Selection.ALL, "earlier data files and earlier nodes.conf");
    }

    static Fault noData(FaultContext context) {
        return context.destructive(
                context::victim,
                node ->
                        restart(
                                context,
                                node,
                                "only nodes.conf",
                                () -> delete(node.dataDir(), Selection.DATA)));
    }

    static Fault emptyDirectory(FaultContext context) {
        context.reserve(Reservations.NODE_IDS);
        Admin admin = context.admin;
        return context.destructive(
                context::victim,
                node -> {
                    String oldId = admin.require(node).id();
                    Runnable inject =
                            () -> {
                                node.kill();
                                if (admin.isDispensable(node)) {
                                    delete(node.dataDir(), Selection.ALL);
                                    sync(node.dataDir());
                                }
                                node.start();
                            };
                    return new Fault(
                            "restart",
                            node.name(),
                            "a new node id replaces " + oldId,
                            inject,
                            () -> {
                                ProcessFaults.start(context.cluster, List.of(node));
                                if (admin.isLossless() && admin.awaitId(node).equals(oldId)) {
                                    return false;
                                }
                                admin.await(
                                        "shard " + context.shard + " has no primary",
                                        () -> admin.primaryOf(context.shard).isPresent());
                                if (admin.isLossless()
                                        && (context.cluster.settings().primaries() == 1
                                                || context.cluster.settings().options().minCopies()
                                                        > 1)) {
                                    // A keeper, or a member that min-copies needs, cannot be
                                    // forgotten until another node can take its place.
                                    admin.join(node, context.shard);
                                    admin.forget(oldId);
                                } else {
                                    admin.forget(oldId);
                                    admin.join(node, context.shard);
                                }
                                return true;
                            });
                });
    }

    /// The copy ages for the fault's duration. The injection is the kill that follows.
    private static Fault fromCopy(FaultContext context, Selection files, String detail) {
        return context.destructive(
                context::victim,
                node -> {
                    Path copy =
                            context.cluster.target().scratchDir().resolve(node.name() + "-copy");
                    delete(copy, Selection.ALL);
                    node.pause();
                    try {
                        copy(node.dataDir(), copy, files);
                    } finally {
                        node.resume();
                    }
                    context.hold();
                    return restart(
                            context,
                            node,
                            detail,
                            () -> {
                                delete(node.dataDir(), files);
                                copy(copy, node.dataDir(), files);
                                delete(copy, Selection.ALL);
                            });
                });
    }

    private static Fault restart(
            FaultContext context, ChaosNode node, String detail, Runnable changeFiles) {
        context.holdForRestart();
        var changed = new AtomicBoolean();
        Runnable inject =
                () -> {
                    node.kill();
                    if (context.admin.isDispensable(node)) {
                        changeFiles.run();
                        sync(node.dataDir());
                        changed.set(true);
                    }
                };
        return new Fault(
                "restart",
                node.name(),
                detail,
                inject,
                () -> {
                    ProcessFaults.start(context.cluster, List.of(node));
                    return changed.get();
                });
    }

    private static void copy(Path from, Path to, Selection files) {
        try {
            Files.createDirectories(to);
            for (Path file : list(from, files)) {
                try {
                    Files.copy(
                            from.resolve(file),
                            to.resolve(file),
                            StandardCopyOption.COPY_ATTRIBUTES);
                } catch (NoSuchFileException ignored) {
                    // A child process of the paused node has renamed its temporary file.
                }
            }
        } catch (IOException e) {
            throw new HarnessException("cannot copy " + from + " to " + to + ": " + e, e);
        }
    }

    private static void delete(Path dir, Selection files) {
        try {
            for (Path file : list(dir, files).reversed()) {
                Files.deleteIfExists(dir.resolve(file));
            }
        } catch (IOException e) {
            throw new HarnessException("cannot delete the files in " + dir + ": " + e, e);
        }
    }

    /// Without this, a later power cut would undo the harness's changes, and the server would be blamed.
    private static void sync(Path dir) {
        try (Stream<Path> paths = Files.walk(dir)) {
            for (Path path : paths.toList()) {
                try (FileChannel channel = FileChannel.open(path)) {
                    channel.force(true);
                }
            }
        } catch (IOException e) {
            throw new HarnessException("cannot sync the files in " + dir + ": " + e, e);
        }
    }

    /// {@return relative paths, each directory before its content}
    private static List<Path> list(Path dir, Selection files) throws IOException {
        if (!Files.exists(dir)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(dir)) {
            return paths.skip(1).map(dir::relativize).filter(files::contains).toList();
        }
    }
}
