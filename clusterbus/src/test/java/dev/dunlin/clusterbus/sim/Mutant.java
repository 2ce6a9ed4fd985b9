// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/// A known mistake in the rules of lossless mode, as edits of the sources. The simulation must find a lost write in each.
record Mutant(String name, List<Edit> edits) {
    /// @param file relative to the package of this module, in the main or the test sources
    record Edit(String file, String old, String replacement) {
        Path path() {
            Path main = Path.of("src/main/java/dev/dunlin/clusterbus", file);
            return Files.exists(main) ? main : Path.of("src/test/java/dev/dunlin/clusterbus", file);
        }

        /// {@return `source` with this edit} Line breaks and indentation do not matter.
        String applyTo(String source) {
            String pattern =
                    Arrays.stream(old.split(" ", -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining("\\s*"));
            Matcher found = Pattern.compile(pattern).matcher(source);
            if (!found.find()) {
                throw new IllegalStateException(file + " no longer has this text: " + old);
            }
            return found.replaceFirst(Matcher.quoteReplacement(replacement));
        }
    }

    /// The node's own invariant would stop some mutants before the simulation's checks see the loss. So it is removed.
    static Mutant of(String name, Edit... edits) {
        var all = new ArrayList<>(List.of(edits));
        all.add(new Edit("engine/CommitTracker.java", "if (!written.lossless())", "if (true)"));
        return new Mutant(name, all);
    }

    /// {@return the edited sources, by their paths}
    Map<Path, String> sources() throws IOException {
        var sources = new LinkedHashMap<Path, String>();
        for (Edit edit : edits) {
            String before = sources.get(edit.path());
            sources.put(
                    edit.path(),
                    edit.applyTo(before == null ? Files.readString(edit.path()) : before));
        }
        return sources;
    }

    /// Runs the simulation with this mistake.
    ///
    /// @param work an empty directory
    /// @return the first seed that loses an acknowledged write, shows one with too few copies, promises what is not on disk, or lets two nodes serve a slot, or -1 when none up to `seedsMax` does
    long firstLosingSeed(Path work, int seedsMax) throws IOException, ReflectiveOperationException {
        String classPath = System.getProperty("java.class.path");
        compile(work, classPath);
        var urls = new ArrayList<URL>(List.of(work.toUri().toURL()));
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (var loader =
                new URLClassLoader(
                        urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method run =
                    loader.loadClass(LosslessRaces.class.getName())
                            .getDeclaredMethod("run", long.class);
            run.setAccessible(true);
            for (long seed = 1; seed <= seedsMax; seed++) {
                try {
                    run.invoke(null, seed);
                } catch (InvocationTargetException failed) {
                    String failure = String.valueOf(failed.getCause());

                    if (failure.contains(LosslessInvariant.LOSS)
                            || failure.contains(LosslessInvariant.TOO_FEW_COPIES)
                            || failure.contains(" before it was on disk")
                            || failure.contains(" both serve ")) {
                        return seed;
                    }
                }
            }
        }
        return -1;
    }

    private void compile(Path work, String classPath) throws IOException {
        var arguments =
                new ArrayList<>(
                        List.of("-proc:none", "-nowarn", "-cp", classPath, "-d", work.toString()));
        for (Map.Entry<Path, String> source : sources().entrySet()) {
            arguments.add(
                    Files.writeString(
                                    work.resolve(source.getKey().getFileName()), source.getValue())
                            .toString());
        }
        if (ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, arguments.toArray(String[]::new))
                != 0) {
            throw new IllegalStateException("the mutant does not compile: " + name);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
