// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.journal.Moved;
import dev.dunlin.controlplane.workflow.journal.Progress;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shows the progress of a workflow, and saves what it has moved for the next start of the control plane.
///
/// Thread: that of the workflow.
final class ProgressSaver {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressSaver.class);

    /// What a crash loses of the counts is counted again on the nodes, so this need not be shorter.
    private static final long INTERVAL_NS = 1_000_000_000L;

    private final WorkflowStore store;
    private final Pacer pacer;
    private final Workflow workflow;
    private Moved saved;
    private long savedNs;

    ProgressSaver(WorkflowStore store, Pacer pacer, Workflow workflow) {
        this.store = store;
        this.pacer = pacer;
        this.workflow = workflow;
        this.saved = workflow.status().progress().moved();
        this.savedNs = pacer.nowNs();
    }

    void publish(Progress progress) {
        if (progress.stallReason().equals(Progress.PAUSED)
                || pacer.nowNs() - savedNs >= INTERVAL_NS) {
            save(progress.moved());
        }
        workflow.progress(progress);
    }

    /// Saves what was published last.
    void flush() {
        save(workflow.status().progress().moved());
    }

    /// The same for a thread that is about to end. It could not write a file with its interrupt flag set.
    void flushAfterInterrupt() {
        boolean _ = Thread.interrupted();
        flush();
    }

    private void save(Moved moved) {
        if (moved.equals(saved)) {
            return;
        }
        String id = workflow.status().id();
        try {
            store.saveMoved(id, moved);
            saved = moved;
        } catch (IOException e) {
            // A slot may be open now, so a full disk must not stop the workflow here.
            LOG.warn("progress of a workflow not saved id={} reason=\"{}\"", id, e.toString());
        }
        savedNs = pacer.nowNs();
    }
}
