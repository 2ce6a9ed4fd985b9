// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofDirectory;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aside.Leftovers;
import dev.dunlin.node.persistence.aside.SetAsideRules;
import dev.dunlin.node.persistence.aside.SetAsideStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the loop's work on the [SetAsideStore] in the background, one task at a time, and keeps the list of copies up to date.
///
/// Thread: owned by the node's loop. The methods of [SetAsideStore.Owner] are for any thread.
public final class SetAsideFiles implements SetAsideStore.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideFiles.class);

    private static final int TASKS_MAX = 64;

    /// An operator may also add and delete copies in the file system.
    private static final long LIST_PERIOD_MS = 10_000;

    /// Work that waits for the disk.
    @FunctionalInterface
    interface Task {
        /// {@return what to do next, on the loop}
        Runnable run(SetAsideStore store) throws IOException;
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Disk disk;
    private final Executor background;
    private final LongSupplier unixMs;
    private final String rootName;
    private final long startUnixMs;

    /// The first one is running.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    private volatile SetAsideRules rules;
    private volatile @Nullable SlotSet slots;
    private List<SetAsideCopy> copies;
    private @Nullable String lastProblem;
    private boolean tidied;
    private boolean closed;
    private long listedMs;

    /// Reads the list of copies. Called before the node serves.
    public SetAsideFiles(
            NodeLoop loop, Settings settings, Disk disk, Executor background, LongSupplier unixMs)
            throws IOException {
        this.loop = loop;
        this.settings = settings;
        this.disk = disk;
        this.background = background;
        this.unixMs = unixMs;
        startUnixMs = unixMs.getAsLong();
        rootName =
                "set-aside"
                        + (settings.get(Directives.CLUSTER_ENABLED)
                                ? suffix(Directives.CLUSTER_CONFIG_FILE, "nodes.conf")
                                : suffix(Directives.DUMP_FILE_NAME, "dump.rdb")
                                        + suffix(Directives.APPEND_FILE_NAME, "appendonly.aof"));
        rules = new SetAsideRules(settings.get(Directives.SET_ASIDE_MAX_SIZE));
        settings.onChange(
                () -> rules = new SetAsideRules(settings.get(Directives.SET_ASIDE_MAX_SIZE)),
                Directives.SET_ASIDE_MAX_SIZE);
        copies = store().copies();
    }

    /// Nodes that share `dir` differ in the names of their files, so their stores differ too.
    private String suffix(Setting<String> fileName, String usual) {
        Path home = Path.of(settings.get(Directives.DIR)).toAbsolutePath().normalize();
        Path file = home.resolve(settings.get(fileName)).normalize();
        String name = (file.startsWith(home) ? home.relativize(file) : file).toString();
        return name.equals(usual) ? "" : "-" + name.replace('/', '_');
    }

    /// {@return the store in the present `dir`}
    public SetAsideStore store() {
        Path home = Path.of(settings.get(Directives.DIR)).toAbsolutePath();
        return new SetAsideStore(disk, home.resolve(rootName), this);
    }

    /// {@return where the node has its append-only file}
    AofDirectory appendOnly() {
        return new AofDirectory(
                disk,
                store().home().resolve(settings.get(Directives.APPEND_DIR_NAME)),
                settings.get(Directives.APPEND_FILE_NAME));
    }

    @Override
    public SetAsideRules rules() {
        return rules;
    }

    @Override
    public SlotSet slots() {
        return Objects.requireNonNullElse(slots, SlotSet.ALL);
    }

    @Override
    public long nowMs() {
        return unixMs.getAsLong();
    }

    @Override
    public void filesKept(@Nullable String problem) {
        loop.offer(() -> {
            ended(problem);
            upkeep(_ -> () -> {});
        });
    }

    /// Records how an attempt to set data aside has ended.
    void ended(@Nullable String problem) {
        lastProblem = problem;
    }

    @Nullable String lastProblem() {
        return lastProblem;
    }

    List<SetAsideCopy> copies() {
        return copies;
    }

    /// Called at each tick.
    ///
    /// @param shardSlots empty while the node has no shard
    void tick(SlotSet shardSlots) {
        tidyOnce();
        if (!shardSlots.isEmpty()) {
            boolean first = slots == null;
            slots = shardSlots;
            if (first) {
                upkeep(store -> {
                    store.noteSlots(startUnixMs, shardSlots);
                    return () -> {};
                });
            }
        }
        if (tasks.isEmpty() && loop.steadyMs() - listedMs >= LIST_PERIOD_MS) {
            upkeep(_ -> () -> {});
        }
    }

    /// Not in the constructor: a process that cannot bind its port must leave the files of the running one alone.
    private void tidyOnce() {
        if (!tidied) {
            tidied = true;
            upkeep(store -> {
                store.deleteUnfinished();
                return () -> {};
            });
            AofDirectory appendOnly = appendOnly();
            Path dump = DumpSaver.dumpFile(settings);
            upkeep(store -> {
                Leftovers.adopt(store, appendOnly, dump);
                return () -> {};
            });
        }
    }

    private void upkeep(Task task) {
        run(
                task,
                problem ->
                        LOG.warn(
                                "cannot read the copies that are set aside reason=\"{}\"",
                                problem));
    }

    /// Runs a task after all earlier ones. When its result arrives, [#copies] shows what it has changed.
    void run(Task task, Consumer<String> onProblem) {
        if (closed) {
            return;
        }
        tidyOnce();
        if (tasks.size() >= TASKS_MAX) {
            loop.submit(() ->
                    onProblem.accept("too many requests wait for the disk" + Phrase.TRY_AGAIN));
            return;
        }
        SetAsideStore store = store();
        listedMs = loop.steadyMs();
        tasks.add(() -> {
            Runnable result = attempt(task, store, onProblem);
            loop.offer(() -> next(result));
        });
        if (tasks.size() == 1) {
            background.execute(tasks.getFirst());
        }
    }

    /// Starts no further task, and reports no further result.
    void close() {
        closed = true;
    }

    /// In the background.
    private Runnable attempt(Task task, SetAsideStore store, Consumer<String> onProblem) {
        try {
            Runnable then = task.run(store);
            List<SetAsideCopy> found = store.copies();
            return () -> {
                copies = found;
                then.run();
            };
        } catch (IOException e) {
            return () -> onProblem.accept(String.valueOf(e.getMessage()));
        }
    }

    private void next(Runnable result) {
        loop.turn();
        tasks.removeFirst();
        if (closed) {
            return;
        }
        if (!tasks.isEmpty()) {
            background.execute(tasks.getFirst());
        }
        result.run();
    }
}
