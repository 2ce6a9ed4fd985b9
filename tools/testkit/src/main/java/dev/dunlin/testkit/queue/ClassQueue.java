// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BinaryOperator;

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
        // The classes of a package are alike: they all wait, or they all compute. A mix keeps the
        // cores busy.
        Collections.shuffle(waiting, new Random(0));
        waiting.sort(Comparator.comparingInt(entry -> rank(entry.name(), longest)));
    }

    static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static int rank(String name, List<String> longest) {
        int index = longest.indexOf(simpleName(name));
        return index < 0 ? longest.size() : index;
    }

    /// {@return the module for a new JVM: of those with the fewest JVMs, the one with the longest waiting class}
    /// A module that allows many JVMs gets half of them at once, or its classes would be left to wait with idle cores at the end.
    ///
    /// @param allJvms how many run at the same time
    synchronized Optional<TestModule> join(int allJvms) {
        Comparator<TestModule> fewest =
                Comparator.comparingInt(
                        module -> jvms(module) - (Math.min(module.forks(), allJvms) - 1) / 2);
        Optional<TestModule> chosen =
                waiting.stream()
                        .map(Entry::module)
                        .filter(module -> jvms(module) < module.forks())
                        .reduce(BinaryOperator.minBy(fewest));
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
