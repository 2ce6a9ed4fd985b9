// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command that starts a data node in a process of its own, from the classes that were just compiled.
///
/// Tests start hundreds of nodes, and half of the time that a start takes goes into loading classes. A class cache of the JVM saves
/// it, but holds only for jars. So compiled classes are packed, and a cache is recorded, once after each change of them.
public final class NodeProgram {
    private static final String MAIN = "dev.dunlin.node.Main";

    private static final Path TARGET = Checkout.path("node/target");

    /// How a node runs in a test: it starts fast rather than runs fast.
    private static final List<String> FLAGS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0",
                    // It would compile at its start all that the recording has run.
                    "-XX:-AOTReplayTraining",
                    "-Dio.netty.jfr.enabled=false",
                    "--add-opens=java.base/java.nio=ALL-UNNAMED",
                    "-Dio.netty.tryReflectionSetAccessible=true",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-Xlog:aot=off",
                    "-Xlog:cds=off");

    private static final int RECORDING_SECONDS_MAX = 180;

    /// Enough to load every class of the recording. Nodes of tests have no optimising compiler that could use its profiles.
    private static final int RECORDING_ROUNDS = 60;

    /// The folder of the packed classes and their cache. Finding it reads the times of all classes, so it is done once.
    private static @Nullable Path preparedFolder;

    private NodeProgram() {}

    /// {@return the command, to which the node's own arguments are added}
    public static List<String> command(List<String> jvmOptions) throws IOException {
        NodeLogs.requireSystemTest();
        String libraries = Files.readString(TARGET.resolve("class-path.txt")).strip();
        List<Path> entries =
                Stream.concat(
                                Stream.of(TARGET.resolve("classes")),
                                Stream.of(libraries.split(File.pathSeparator, -1)).map(Path::of))
                        .toList();
        Path prepared = preparedFolder(entries);
        Path cache = prepared.resolve("classes.aot");
        prepare(entries, prepared, cache);
        boolean ready = Files.exists(prepared.resolve("done"));
        List<String> command = new ArrayList<>(List.of(Programs.JAVA));
        command.addAll(FLAGS);
        command.addAll(jvmOptions);
        if (ready && Files.exists(cache)) {
            command.add("-XX:AOTCache=" + cache);
        }
        command.addAll(List.of("-cp", join(ready ? packed(entries, prepared) : entries), MAIN));
        return command;
    }

    private static synchronized Path preparedFolder(List<Path> entries) throws IOException {
        if (preparedFolder == null) {
            preparedFolder =
                    TARGET.resolve("test-node").resolve(Long.toHexString(fingerprint(entries)));
        }
        return Files.createDirectories(preparedFolder);
    }

    private static String join(List<Path> entries) {
        return String.join(File.pathSeparator, entries.stream().map(Path::toString).toList());
    }

    /// {@return the class path with a jar in place of each folder}
    private static List<Path> packed(List<Path> entries, Path prepared) {
        List<Path> jars = new ArrayList<>();
        for (Path entry : entries) {
            jars.add(
                    Files.isDirectory(entry)
                            ? prepared.resolve("classes-" + jars.size() + ".jar")
                            : entry);
        }
        return jars;
    }

    /// Does nothing when it is done, or while another process does it: a node starts without a cache too.
    private static void prepare(List<Path> entries, Path prepared, Path cache) throws IOException {
        try (var channel =
                        FileChannel.open(
                                prepared.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock lock = tryLock(channel)) {
            if (lock == null || Files.exists(prepared.resolve("done"))) {
                return;
            }
            deleteOthers(prepared);
            List<Path> jars = packed(entries, prepared);
            for (int i = 0; i < jars.size(); i++) {
                if (!jars.get(i).equals(entries.get(i))) {
                    pack(entries.get(i), jars.get(i));
                }
            }
            record(jars, prepared, cache);
            Files.createFile(prepared.resolve("done"));
        }
    }

    /// What belongs to classes as they were before is of no use any more.
    private static void deleteOthers(Path prepared) throws IOException {
        Path all = TARGET.resolve("test-node");
        try (Stream<Path> files = Files.walk(all)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.startsWith(prepared) && !file.equals(all)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException ofThisProcess) {
            return null;
        }
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (OutputStream file = Files.newOutputStream(jar);
                var out = new JarOutputStream(file);
                Stream<Path> all = Files.walk(classes)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(
                        new JarEntry(
                                classes.relativize(each).toString().replace(File.separator, "/")));
                Files.copy(each, out);
            }
        }
    }

    private static void record(List<Path> jars, Path prepared, Path cache) throws IOException {
        List<String> command = new ArrayList<>(List.of(Programs.JAVA));
        command.addAll(FLAGS);
        command.add("-Ddunlin.recordingRounds=" + RECORDING_ROUNDS);
        command.addAll(
                List.of("-XX:AOTCacheOutput=" + cache, "-cp", join(jars), MAIN, "--warm-up"));
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(prepared.resolve("log").toFile())
                        .start();
        try {
            if (!process.waitFor(RECORDING_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /// {@return a number that changes with any of the classes}
    private static long fingerprint(List<Path> entries) throws IOException {
        long hash = 17;
        for (Path entry : entries) {
            try (Stream<Path> all = Files.walk(entry)) {
                for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
                    hash = hash * 31 + each.toString().hashCode();
                    hash = hash * 31 + Files.size(each);
                    hash = hash * 31 + Files.getLastModifiedTime(each).toMillis();
                }
            }
        }
        return hash;
    }
}
