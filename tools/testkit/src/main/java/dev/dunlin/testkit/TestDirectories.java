// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/// Creates the directories of `@TempDir`, and finds the logs in them. JUnit keeps those of a failed test.
public final class TestDirectories implements TempDirFactory {
    private static final Pattern LOG_NAME = Pattern.compile("log|.*\\.log|output-\\d+");
    private static final int DEPTH_MAX = 6;
    private static final List<Path> CREATED = new CopyOnWriteArrayList<>();

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
            throws IOException {
        Path directory = Files.createTempDirectory("dunlin-test");
        CREATED.add(directory);
        return directory;
    }

    /// {@return those of the running class that still exist}
    static List<Path> current() {
        CREATED.removeIf(directory -> !Files.exists(directory));
        return List.copyOf(CREATED);
    }

    static void forgetAll() {
        CREATED.clear();
    }

    static List<Path> logs() throws IOException {
        List<Path> logs = new ArrayList<>();
        var visitor =
                new SimpleFileVisitor<Path>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()
                                && LOG_NAME.matcher(String.valueOf(file.getFileName())).matches()) {
                            logs.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    // Running nodes delete files, and some tests take permissions away.
                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException gone) {
                        return FileVisitResult.CONTINUE;
                    }
                };
        for (Path directory : current()) {
            Files.walkFileTree(directory, Set.of(), DEPTH_MAX, visitor);
        }
        return logs;
    }
}
