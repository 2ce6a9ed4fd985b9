// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import dev.dunlin.testkit.Checkout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Runs one tier of the tests in several JVMs, with a line of output and an [XmlReport] for each class. bin/lib/tests starts it.
///
/// @param tier names the output files
/// @param tags a tag expression of JUnit
/// @param properties further options for each JVM
record TestRun(
        String tier, String tags, List<String> properties, CpuShares shares, PrintStream out) {
    /// @param args the effective POM, the number of JVMs, the tier, its tag expression, and system properties
    public static void main(String[] args) throws IOException {
        var queue =
                new ClassQueue(
                        EffectivePom.read(Path.of(args[0])),
                        Files.readAllLines(Checkout.path("tools/testkit/longest-classes.txt")));
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() ->
                                ProcessHandle.current()
                                        .descendants()
                                        .forEach(ProcessHandle::destroy)));
        int jvms = Integer.parseInt(args[1]);
        var shares =
                new CpuShares(
                        Files.readAllLines(Checkout.path("tools/testkit/busy-classes.txt")),
                        jvms,
                        Runtime.getRuntime().availableProcessors());
        var run =
                new TestRun(
                        args[2],
                        args[3],
                        List.of(args).subList(4, args.length),
                        shares,
                        System.out);
        Counts counts = run.all(queue, jvms);
        System.out.println(counts);
        System.exit(counts.failed() == 0 && counts.passed() > 0 ? 0 : 1);
    }

    Counts all(ClassQueue queue, int jvms) {
        try (var threads = Executors.newFixedThreadPool(jvms)) {
            List<CompletableFuture<Counts>> running =
                    IntStream.rangeClosed(1, jvms)
                            .mapToObj(number ->
                                    CompletableFuture.supplyAsync(
                                            () -> modules(queue, number, jvms), threads))
                            .toList();
            return running.stream().map(CompletableFuture::join).reduce(Counts.NONE, Counts::plus);
        }
    }

    private Counts modules(ClassQueue queue, int number, int jvms) {
        Counts counts = Counts.NONE;
        for (var module = queue.join(jvms); module.isPresent(); module = queue.join(jvms)) {
            // After a crash, the other classes get a new JVM.
            for (var first = queue.take(module.get());
                    first.isPresent();
                    first = queue.take(module.get())) {
                counts = counts.plus(inOneJvm(queue, module.get(), first.get(), number));
            }
        }
        return counts;
    }

    private Counts inOneJvm(ClassQueue queue, TestModule module, String first, int number) {
        Path output = module.reports().resolve(tier + "-" + number + "-output.txt");
        Counts counts = Counts.NONE;
        String name = first;
        try (var fork = new Fork(module, number, tags, properties, output)) {
            for (var next = Optional.of(first); next.isPresent(); next = queue.take(module)) {
                name = next.get();
                counts = counts.plus(oneClass(fork, module, name, queue, output));
            }
        } catch (IOException e) {
            out.printf("FAILED: the JVM of %s was lost (%s); see %s%n", name, e, output);
            reportLostJvm(module, name, new IOException("the JVM was lost; see " + output, e));
            return counts.plus(Counts.ONE_FAILED);
        }
        return counts;
    }

    private Counts oneClass(
            Fork fork, TestModule module, String name, ClassQueue queue, Path output)
            throws IOException {
        Path report = module.reports().resolve(tier + "-" + name + ".txt");
        shares.acquire(name);
        long startNs = System.nanoTime();
        Counts result;
        try {
            result = fork.run(name, report, xmlPath(module, name));
        } finally {
            shares.release(name);
        }
        if (!result.equals(Counts.NONE)) {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
            out.printf("[%3d left] %s: %s in %d s%n", queue.size(), name, result, seconds);
        }
        if (result.failed() > 0) {
            out.printf("%sAll output is in %s%n", Files.readString(report), output);
        }
        return result;
    }

    /// The report has its own file, because a JVM can also fail after its last class has written one.
    private void reportLostJvm(TestModule module, String name, IOException failure) {
        try {
            XmlReport.ofLostJvm(name, failure).write(xmlPath(module, name + "-jvm"));
        } catch (IOException e) {
            out.printf("The XML report of %s was not written: %s%n", name, e);
        }
    }

    /// CI systems look for `TEST-*.xml`. The name has the tier, because a class can have tests in both.
    private Path xmlPath(TestModule module, String name) {
        return module.reports().resolve("TEST-" + tier + "-" + name + ".xml");
    }
}
