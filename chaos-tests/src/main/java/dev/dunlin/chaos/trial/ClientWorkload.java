// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// Puts the operations of a [ClientProgram] into the history. The program goes on writing from one run to the next.
///
/// Thread: during a run, a worker owns the state and publishes the volatile fields.
final class ClientWorkload implements Workload {
    /// Each start of the program gets its own range of numbers, above those of all earlier starts.
    private static final long NUMBERS_PER_START = 1_000_000_000;

    private final String name;
    private final ClientProgram program;
    private final Map<Integer, ClientEvent> lastWrites = new HashMap<>();
    private volatile ClientJournal journal = ClientJournal.beginningAt(System.nanoTime());
    private final AtomicInteger reads = new AtomicInteger();
    private int starts;

    ClientWorkload(String name, ClientProgram program) {
        this.name = name;
        this.program = program;
    }

    @Override
    public String name() {
        return name;
    }

    ClientProgram program() {
        return program;
    }

    ClientJournal journal() {
        return journal;
    }

    /// {@return how many keys of the final reading it has read}
    int reads() {
        return reads.get();
    }

    void startProgram() {
        program.start(starts++ * NUMBERS_PER_START + 1);
    }

    /// The history begins with the last write of each key, so that it shows the loss of an earlier run's write too.
    @Override
    public void start(RunContext run) {
        journal = journal.next();
        lastWrites.values().forEach(write -> record(run.recorder(), write));
        run.traffic()
                .start(
                        name,
                        stopped -> {
                            while (!stopped.getAsBoolean()) {
                                program.nextLine()
                                        .ifPresent(line -> record(run.recorder(), accept(line)));
                            }
                        });
    }

    private ClientEvent accept(ClientProgram.Line line) {
        ClientEvent event = ClientEvent.parse(line.text());
        if (event.error() == null && event.number() == 0) {
            reads.incrementAndGet();
            return event;
        }
        ClientJournal before = journal;
        journal = (line.first() ? before.restarted() : before).after(event, line.heardNs());
        if (event.error() == null) {
            lastWrites.put(event.key(), event);
        }
        return event;
    }

    private void record(Recorder recorder, ClientEvent event) {
        String function = Event.REPORTED + (event.number() == 0 ? Event.READ : Event.WRITE);
        Event invoke =
                recorder.invoke(
                        recorder.newProcess(),
                        name,
                        function,
                        name + ":" + event.key(),
                        Long.toString(event.number()),
                        name);
        Event.Kind outcome = event.error() == null ? Event.Kind.OK : Event.Kind.INFO;
        recorder.complete(invoke, outcome, event.found(), Event.NO_ENTRY, event.error());
    }

    @Override
    public long acknowledged(History history) {
        return journal.writes() + reads();
    }
}
