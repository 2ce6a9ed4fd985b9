// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import dev.dunlin.base.advice.Advice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// The syntax trees of the product's files that may advise a command. Annotations, which hold the help texts, are left out.
final class ProductSources {
    /// @param place the file and line
    record Element(String place, TreePath path) {
        Tree tree() {
            return path.getLeaf();
        }
    }

    private ProductSources() {}

    /// @param modules directories of the repository
    static List<Element> of(String... modules) {
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var paths = new ArrayList<Path>();
            for (String module : modules) {
                paths.addAll(filesOf(module));
            }
            var task =
                    (JavacTask)
                            compiler.getTask(
                                    null,
                                    files,
                                    null,
                                    List.of("-proc:none"),
                                    null,
                                    files.getJavaFileObjectsFromPaths(paths));
            var elements = new ArrayList<Element>();
            for (CompilationUnitTree unit : task.parse()) {
                collect(unit, Trees.instance(task), elements);
            }
            return elements;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> filesOf(String module) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> all = Files.walk(Path.of("..", module, "src/main/java"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String text = Files.readString(file);
                if (text.contains(Advice.PROGRAM)
                        || text.contains("Advice")
                        || text.contains("Remedy")) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private static void collect(CompilationUnitTree unit, Trees trees, List<Element> elements) {
        Path file = Path.of(unit.getSourceFile().getName()).getFileName();
        new TreePathScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
                if (tree == null || tree instanceof AnnotationTree) {
                    return null;
                }
                long start = trees.getSourcePositions().getStartPosition(unit, tree);
                if (start >= 0) {
                    elements.add(
                            new Element(
                                    file + ":" + unit.getLineMap().getLineNumber(start),
                                    new TreePath(getCurrentPath(), tree)));
                }
                return super.scan(tree, null);
            }
        }.scan(new TreePath(unit), null);
    }
}
