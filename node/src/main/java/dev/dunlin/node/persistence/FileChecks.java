// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.UserData;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofLog;
import dev.dunlin.node.persistence.aof.ExpectedFile;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the node's files in the background, so that damage is found while the data is still in memory (ADR 48).
///
/// A pass begins `file-check-interval` after the last one has ended, and reads at `file-check-rate`. A damaged append-only file is
/// rewritten. A damaged dump is saved again if the node has save points; otherwise an operator may have put it there.
///
/// Thread: owned by the node's loop. One background task at a time reads.
public final class FileChecks {
    private static final Logger LOG = LoggerFactory.getLogger(FileChecks.class);

    /// The owner of a small file, which it can write again from memory.
    @FunctionalInterface
    public interface SmallFile {
        /// Starts to check the file, and repairs it if it is damaged. Called on the loop.
        ///
        /// @param onDamage gets the name of the file; any thread
        void check(Consumer<String> onDamage);
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final LoadProgress progress;
    private final AppendOnlyFile appendOnly;
    private final DumpSaver saver;
    private final List<SmallFile> smallFiles;
    private final Executor background;

    /// What the current pass has left to do.
    private final ArrayDeque<FileCheck> pending = new ArrayDeque<>();

    /// The log and the manifest to which the pending checks belong.
    private @Nullable AofLog log;

    private @Nullable ExpectedFile manifest;

    /// Whether the writer or a background task has yet to answer.
    private boolean waiting;

    private boolean inPass;
    private long lastPassMs;

    /// How many bytes may be read. It is negative after a whole block was read for a smaller allowance.
    private long allowanceBytes;

    public FileChecks(
            NodeLoop loop,
            Settings settings,
            LoadProgress progress,
            AppendOnlyFile appendOnly,
            DumpSaver saver,
            List<SmallFile> smallFiles,
            Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.progress = progress;
        this.appendOnly = appendOnly;
        this.saver = saver;
        this.smallFiles = smallFiles;
        this.background = background;
        this.lastPassMs = loop.steadyMs();
    }

    /// Called at each tick.
    public void tick() {
        if (waiting) {
            return;
        }
        FileCheck next = pending.peek();
        if (next != null) {
            read(next);
        } else if (inPass) {
            inPass = false;
            lastPassMs = loop.steadyMs();
            progress.files().checked();
        } else if (isDue()) {
            begin();
        }
    }

    private boolean isDue() {
        long seconds = settings.get(Directives.FILE_CHECK_INTERVAL);
        return seconds > 0
                && loop.steadyMs() - lastPassMs >= seconds * 1000
                && !progress.isDataMissing();
    }

    private void begin() {
        inPass = true;
        for (SmallFile small : smallFiles) {
            small.check(name -> loop.offer(() -> report(name, "it is not as it was written")));
        }
        pending.add(FileCheck.ofDump(DumpSaver.dumpFile(settings)));
        log = appendOnly.steadyLog();
        if (log != null) {
            waiting = true;
            log.listExpected(files -> {
                waiting = false;
                manifest = files.isEmpty() ? null : files.getFirst();
                files.forEach(file -> pending.add(FileCheck.of(file)));
            });
        }
    }

    private void read(FileCheck check) {
        allowanceBytes += settings.get(Directives.FILE_CHECK_RATE) / 1000 * NodeLoop.TICK_MS;
        long blocks = Math.ceilDiv(allowanceBytes, AofVerifier.BLOCK_BYTES);
        if (blocks <= 0) {
            return;
        }
        allowanceBytes -= blocks * AofVerifier.BLOCK_BYTES;
        waiting = true;
        background.execute(() -> {
            check.advance(blocks);
            if (!loop.offer(() -> advanced(check))) {
                check.close();
            }
        });
    }

    private void advanced(FileCheck check) {
        waiting = false;
        if (!check.isDone()) {
            return;
        }
        pending.remove(check);
        String damage = check.damage();
        if (damage == null) {
            return;
        }
        if (!check.isDump()) {
            pending.clear();
            rewriteIfCurrent(check, damage);
            return;
        }
        report(check.file().toString(), damage);
        if (!settings.get(Directives.SAVE).isEmpty()) {
            saver.scheduleSave();
        }
    }

    /// A rewrite may have replaced the file since the pass began.
    @SuppressWarnings("ReferenceEquality")
    private void rewriteIfCurrent(FileCheck check, String damage) {
        AofLog checked = log;
        if (checked == null || checked != appendOnly.steadyLog()) {
            return;
        }
        waiting = true;
        checked.listExpected(files -> {
            waiting = false;
            if (!files.isEmpty() && files.getFirst().equals(manifest)) {
                report(check.file().toString(), damage);
                checked.distrust();
            }
        });
    }

    private void report(String file, String damage) {
        progress.files().found();
        LOG.error(
                "the background check has found a damaged file; the data in memory is intact, check the disk file={} reason=\"{}\"",
                file,
                UserData.withoutKey(damage));
    }

    /// Closes the file that is being read.
    public void close() {
        pending.forEach(FileCheck::close);
        pending.clear();
    }
}
