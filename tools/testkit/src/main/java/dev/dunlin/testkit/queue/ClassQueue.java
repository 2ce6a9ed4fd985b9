// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The test classes that have not started. A JVM serves one module until that has none left, because a new JVM must load
/// and compile everything again.
///
/// Thread: any.
final class ClassQueue {
    private record Entry(TestModule module, String name) {}

    private final List<Entry> waiting = new ArrayList<>();

    /// Has a module once for each JVM that it got.
    private final List<TestModule> joined = new ArrayList<>();

    /// @param longest the simple names of the classes to start first, in that order
    ClassQueue(List<TestModule> modules, List<String> longest) {
        for (TestModule module : modules) {
            module.classes().forEach(name -> waiting.add(new Entry(module, name)));
        }
        waiting.sort(Comparator.comparingInt(entry -> rank(entry.name(), longest)));
    }

    private static int rank(String name, List<String> longest) {
        int index = longest.indexOf(name.substring(name.lastIndexOf('.') + 1));
        return index < 0 ? longest.size() : index;
    }

    /// {@return the module for a new JVM: of those with the fewest JVMs, the one with the longest waiting class}
    synchronized Optional<TestModule> join() {
        Optional<TestModule> chosen =
                waiting.stream()
                        .map(Entry::module)
                        .filter(module -> jvms(module) < module.forks())
                        .reduce((best, module) -> jvms(module) < jvms(best) ? module : best);
        chosen.ifPresent(joined::add);
        return chosen;
    }

    private int jvms(TestModule module) {
        return Collections.frequency(joined, module);
    }

    synchronized Optional<String> take(TestModule module) {
        Optional<Entry> next =
                waiting.stream().filter(entry -> entry.module().equals(module)).findFirst();
        next.ifPresent(waiting::remove);
        return next.map(Entry::name);
    }

    synchronized int size() {
        return waiting.size();
    }
}
