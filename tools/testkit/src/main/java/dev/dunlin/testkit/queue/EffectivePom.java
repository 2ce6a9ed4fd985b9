// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// Reads Surefire's settings from the output of `mvn help:effective-pom`, so that the queue runs what `mvn verify` runs.
final class EffectivePom {
    /// Surefire's default.
    private static final List<String> INCLUDES =
            List.of("**/Test*.java", "**/*Test.java", "**/*Tests.java", "**/*TestCase.java");

    private EffectivePom() {}

    /// {@return the modules that have tests}
    static List<TestModule> read(Path file) throws IOException {
        List<TestModule> modules = new ArrayList<>();
        for (Node project : all(parse(file), "projects/project")) {
            Path sources = Path.of(text(project, "build/testSourceDirectory"));
            if (Files.isDirectory(sources)) {
                modules.add(module(project, sources));
            }
        }
        return modules;
    }

    private static Node parse(Path file) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + file, e);
        }
    }

    /// The executions of a module share their JVMs, which get the variables of all of them.
    private static TestModule module(Node project, Path sources) throws IOException {
        Node surefire =
                all(project, "build/plugins/plugin").stream()
                        .filter(plugin ->
                                text(plugin, "artifactId").equals("maven-surefire-plugin"))
                        .findFirst()
                        .orElseThrow();
        String executions = "executions/execution/configuration/";
        Path target = Path.of(text(project, "build/directory"));
        var includes = new ArrayList<>(INCLUDES);
        all(surefire, executions + "includes/include")
                .forEach(each -> includes.add(each.getTextContent()));
        var options =
                new ArrayList<>(List.of(text(surefire, "configuration/argLine").split("\\s+", -1)));
        variables(surefire, executions + "systemPropertyVariables/*")
                .forEach((name, value) -> options.add("-D" + name + "=" + value));
        String classPath =
                String.join(
                        File.pathSeparator,
                        target.resolve("test-classes").toString(),
                        target.resolve("classes").toString(),
                        Files.readString(target.resolve("libraries.txt")).strip());
        options.addAll(List.of("-ea", "-cp", classPath));
        return new TestModule(
                target.resolve("..").normalize(),
                classes(sources, includes),
                Integer.parseInt(text(surefire, "configuration/forkCount")),
                options,
                variables(surefire, executions + "environmentVariables/*"),
                text(surefire, "configuration/excludedGroups"));
    }

    private static List<String> classes(Path sources, List<String> includes) throws IOException {
        var included =
                sources.getFileSystem().getPathMatcher("glob:{" + String.join(",", includes) + "}");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(included::matches)
                    .map(file -> sources.relativize(file).toString())
                    .map(name -> name.replace(".java", "").replace(File.separator, "."))
                    .sorted()
                    .toList();
        }
    }

    private static Map<String, String> variables(Node from, String path) {
        Map<String, String> variables = new TreeMap<>();
        all(from, path).forEach(each -> variables.put(each.getNodeName(), each.getTextContent()));
        return variables;
    }

    private static String text(Node from, String path) {
        return all(from, path).stream().map(Node::getTextContent).findFirst().orElse("").strip();
    }

    private static List<Node> all(Node from, String path) {
        Stream<Node> nodes = Stream.of(from);
        for (String name : path.split("/", -1)) {
            nodes =
                    nodes.map(Node::getChildNodes)
                            .flatMap(list ->
                                    IntStream.range(0, list.getLength()).mapToObj(list::item))
                            .filter(Element.class::isInstance)
                            .filter(node -> name.equals("*") || name.equals(node.getNodeName()));
        }
        return nodes.toList();
    }
}
