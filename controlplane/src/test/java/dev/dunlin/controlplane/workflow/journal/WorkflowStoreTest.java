// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.workflow.FakeCluster;
import dev.dunlin.controlplane.workflow.Harness;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkflowStoreTest {
    private static final String ID = WorkflowStore.id(1);
    private static final Plan NOTHING =
            Plan.of(Plan.Kind.FAILOVER, "", List.of(), List.of(), List.of(), 0);

    @TempDir Path temp;

    @Test
    void givenTwoThreads_whenBothWriteToOneJournal_thenNoRecordIsLost() throws Exception {
        int records = 200;
        try (var store = new WorkflowStore(temp);
                var threads = Executors.newFixedThreadPool(2)) {
            Callable<Void> steps =
                    () -> {
                        for (int i = 0; i < records; i++) {
                            store.append(ID, new WorkflowStore.Entry.StepDone(i, 1));
                        }
                        return null;
                    };
            Callable<Void> limits =
                    () -> {
                        for (int i = 0; i < records; i++) {
                            store.append(ID, new WorkflowStore.Entry.Limited(i, 1_000_000));
                        }
                        return null;
                    };

            for (var written : threads.invokeAll(List.of(steps, limits))) {
                written.get();
            }

            var expected = new ArrayList<WorkflowStore.Entry>();
            for (int i = 0; i < records; i++) {
                expected.add(new WorkflowStore.Entry.StepDone(i, 1));
                expected.add(new WorkflowStore.Entry.Limited(i, 1_000_000));
            }
            assertThat(store.load().get(ID)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /// Only a power cut would show that a record was not on the disk yet, so the test watches the calls to the system.
    @Test
    void givenARecord_whenItIsWritten_thenTheDiskHasItsFileAndTheName() throws Exception {
        Path journals = temp.resolve("journals");
        Path events = temp.resolve("events.jfr");
        try (var store = new WorkflowStore(journals);
                var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            store.append(ID, new WorkflowStore.Entry.StepDone(0, 1));
            recording.stop();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> Path.of(event.getString("path")))
                .contains(journals.resolve(ID + ".journal"), journals);
    }

    @Test
    void givenAsManyEndedWorkflowsAsAreKept_whenOneMoreBegins_thenOnlyTheOldestIsForgotten()
            throws Exception {
        writeEndedWorkflow(Workflow.State.SUCCEEDED);
        int kept = WorkflowStore.ENDED_MAX;
        for (int i = 2; i <= kept + 1; i++) {
            Files.copy(journal(1), journal(i));
        }
        var cluster = new FakeCluster();
        cluster.addNode(7001);

        try (var harness = new Harness(temp, cluster)) {
            harness.runUnchecked(NOTHING);

            assertThat(harness.runner.list(2 * kept))
                    .extracting(Workflow.Status::id)
                    .hasSize(kept + 1)
                    .doesNotContain(ID);
            assertThat(journal(1)).doesNotExist();
            assertThat(journal(2)).exists();
        }
    }

    private Path journal(int number) {
        return temp.resolve(WorkflowStore.id(number) + ".journal");
    }

    private void writeEndedWorkflow(Workflow.State end) throws IOException {
        try (var store = new WorkflowStore(temp)) {
            store.append(
                    ID, new WorkflowStore.Entry.Started(NOTHING, "", "", 0, 1, null, null, false));
            store.append(ID, new WorkflowStore.Entry.StateChanged(end, null, 2));
        }
    }

    @Test
    void givenAnOldJournalWithAnOverwrittenRecord_whenLoaded_thenTheWorkflowIsCancelled()
            throws IOException {
        writeEndedWorkflow(Workflow.State.CANCELLED);
        Files.writeString(journal(1), "PerSecondMax\":39}\n", StandardOpenOption.APPEND);
        var cluster = new FakeCluster();
        cluster.addNode(7001);

        try (var harness = new Harness(temp, cluster)) {
            assertThat(harness.runner.find(ID).orElseThrow().status().state())
                    .isEqualTo(Workflow.State.CANCELLED);
        }
    }
}
