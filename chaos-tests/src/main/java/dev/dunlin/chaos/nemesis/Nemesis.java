// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.traffic.JudgedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Injects faults and heals them, and puts both into the history.
///
/// An injection is INVOKE, then OK, or FAIL if it was not possible. A heal is INVOKE, then OK, or FAIL if the fault had no
/// effect, or INFO if the heal did not finish. The value of all these events is the number of the fault in the run.
/// If this JVM dies, the run's watchdog removes everything that faults were injected into. Thread: any.
public final class Nemesis {
    private final Recorder recorder;
    private final AtomicInteger count = new AtomicInteger();

    /// How many injections have begun, and how many of these faults are over.
    private final AtomicInteger begun = new AtomicInteger();

    private final AtomicInteger ended = new AtomicInteger();
    private final Map<Fault, Integer> active = Collections.synchronizedMap(new LinkedHashMap<>());

    private final List<String> keys = new ArrayList<>();

    public Nemesis(Recorder recorder) {
        this.recorder = recorder;
    }

    /// When an injection or a heal began and when it was complete, in nanoseconds of the history.
    public record Completion(Fault fault, long startNs, long doneNs) {}

    /// Injects a fault and returns when it is in place.
    public Completion inject(Fault fault) {
        begun.incrementAndGet();
        int number = count.incrementAndGet();
        long startNs =
                record(Event.Kind.INVOKE, fault.name(), fault.subject(), number, fault.detail());
        try {
            fault.inject().run();
        } catch (RuntimeException e) {
            ended.incrementAndGet();
            record(Event.Kind.FAIL, fault.name(), fault.subject(), number, e.getMessage());
            throw e;
        }
        active.put(fault, number);
        return new Completion(
                fault,
                startNs,
                record(Event.Kind.OK, fault.name(), fault.subject(), number, fault.detail()));
    }

    /// Ends a fault; nothing happens when it is not active. Throws [NotHealedException] if the cluster does not recover.
    public Completion heal(Fault fault) {
        Integer number = active.remove(fault);
        if (number == null) {
            return new Completion(fault, recorder.nowNs(), recorder.nowNs());
        }
        String function = "heal-" + fault.name();
        long startNs = record(Event.Kind.INVOKE, function, fault.subject(), number, null);
        boolean effective;
        try {
            effective = fault.heal().getAsBoolean();
        } catch (RuntimeException e) {
            record(Event.Kind.INFO, function, fault.subject(), number, e.getMessage());
            throw e;
        }
        ended.incrementAndGet();
        Event.Kind kind = effective ? Event.Kind.OK : Event.Kind.FAIL;
        return new Completion(
                fault,
                startNs,
                record(
                        kind,
                        function,
                        fault.subject(),
                        number,
                        effective ? null : "no effect was observed"));
    }

    /// Injects a fault, and heals it after this time.
    public void play(Fault fault, Duration time) {
        inject(fault);
        Cluster.pass(time);
        heal(fault);
    }

    /// Leaves a fault unhealed. It counts as effective.
    public void abandon(Fault fault) {
        active.remove(fault);
    }

    /// Heals all active faults, the latest first.
    public void healAll() {
        List<Fault> faults;
        synchronized (active) {
            faults = List.copyOf(active.keySet());
        }
        faults.reversed().forEach(this::heal);
    }

    /// {@return a test of whether the fault that is being injected has been the only one since this call}
    BooleanSupplier watchForOthers() {
        int then = begun.get();
        boolean only = then - ended.get() == 1;
        return () -> only && begun.get() == then;
    }

    /// {@return the registers that faults have written themselves, and that must be read at the end}
    public synchronized List<String> keys() {
        return List.copyOf(keys);
    }

    synchronized String newKey(String tag) {
        keys.add(tag + recorder.id() + ":fault:" + keys.size());
        return keys.getLast();
    }

    /// {@return a client for a fault's own operations, which are judged like those of a workload}
    JudgedClient client(Cluster cluster, ChaosNode node, Duration timeout) {
        return new JudgedClient(cluster, recorder, node, NodeProbe.GROUP, timeout);
    }

    /// Records what a fault has seen of a node.
    void observe(String function, String node, String value) {
        recorder.observe(function, node, value, null);
    }

    /// Records a fault that could not be prepared.
    void skip(String name, String reason) {
        int number = count.incrementAndGet();
        record(Event.Kind.INVOKE, name, "-", number, null);
        record(Event.Kind.FAIL, name, "-", number, reason);
    }

    private long record(
            Event.Kind kind, String function, String subject, int number, @Nullable String detail) {
        return recorder.fault(kind, function, subject, number, detail).timeNs();
    }
}
