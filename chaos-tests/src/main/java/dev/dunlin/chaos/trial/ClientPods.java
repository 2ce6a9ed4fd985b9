// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.lettuce.Idle;
import dev.dunlin.chaos.lettuce.LettuceFiller;
import dev.dunlin.chaos.lettuce.LettuceWriter;
import dev.dunlin.chaos.lettuce.Login;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/// Two pods in which clients run: one with the product's own image, which has Java and Lettuce, and one with a Python image.
final class ClientPods implements ClientPlace {
    /// Marks the clients' pods, so that no step takes away the machines they run on.
    static final String LABEL = "dunlin-trial-client";

    private static final String FILES = "trial-client";
    private static final String JAVA_POD = "trial-java";
    private static final String PYTHON_POD = "trial-python";
    private static final String LIBRARY = "/tmp/redis-py";
    private static final String LOGIN = "/login";
    private static final JsonMapper MAPPER = new JsonMapper();

    private final Namespace namespace;
    private final String pythonImage;
    private final Path script;
    private final Path folder;

    ClientPods(Namespace namespace, String pythonImage, Path script, Path folder) {
        this.namespace = namespace;
        this.pythonImage = pythonImage;
        this.script = script;
        this.folder = folder;
    }

    @Override
    public void open() {
        Path jar = folder.resolve("client.jar");
        writeJar(jar);
        namespace.kubectl(
                "create",
                "configmap",
                FILES,
                "--from-file=client.jar=" + jar,
                "--from-file=redis-py.py=" + script);
        String image =
                namespace.kubectl(
                        "get",
                        "pods",
                        "-l",
                        namespace.selector("node"),
                        "-o",
                        "jsonpath={.items[0].spec.containers[0].image}");
        start(JAVA_POD, image, javaWords(Idle.class));
        start(PYTHON_POD, pythonImage, List.of("python3", "-c", "import signal; signal.pause()"));
        namespace.kubectl(
                "wait", "--for=condition=Ready", "--timeout=50s", "pod", JAVA_POD, PYTHON_POD);
        List<String> install = exec(PYTHON_POD);
        install.addAll(ClientPlace.installWords(LIBRARY));
        Shell.run(INSTALLING, Map.of(), install);
    }

    private void start(String name, String image, List<String> command) {
        ObjectNode pod = MAPPER.createObjectNode().put("apiVersion", "v1").put("kind", "Pod");
        pod.putObject("metadata").put("name", name).putObject("labels").put(LABEL, "true");
        ObjectNode spec = pod.putObject("spec").put("terminationGracePeriodSeconds", 1);
        ObjectNode container = spec.putArray("containers").addObject();
        container
                .put("name", "client")
                .put("image", image)
                .set("command", MAPPER.valueToTree(command));
        container
                .putArray("volumeMounts")
                .addObject()
                .put("name", "files")
                .put("mountPath", "/client");
        spec.putArray("volumes")
                .addObject()
                .put("name", "files")
                .putObject("configMap")
                .put("name", FILES);
        container
                .withArray("volumeMounts")
                .addObject()
                .put("name", "login")
                .put("mountPath", LOGIN);
        spec.withArray("volumes")
                .addObject()
                .put("name", "login")
                .putObject("secret")
                .put("secretName", Trial.CHARTS_SECRET)
                .put("optional", true);
        Path manifest = folder.resolve(name + ".json");
        try {
            Files.writeString(manifest, MAPPER.writeValueAsString(pod));
        } catch (IOException e) {
            throw new HarnessException("cannot write " + manifest, e);
        }
        namespace.kubectl("create", "-f", manifest.toString());
    }

    /// Packs the Java clients, which need nothing but Lettuce.
    private static void writeJar(Path jar) {
        try (OutputStream file = Files.newOutputStream(jar);
                var out = new JarOutputStream(file)) {
            for (Class<?> type :
                    List.of(Idle.class, Login.class, LettuceWriter.class, LettuceFiller.class)) {
                writeClass(type, out);
                for (Class<?> inner : type.getDeclaredClasses()) {
                    writeClass(inner, out);
                }
            }
        } catch (IOException e) {
            throw new HarnessException("cannot write " + jar, e);
        }
    }

    private static void writeClass(Class<?> type, JarOutputStream out) throws IOException {
        String entry = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(entry));
        try (InputStream in = type.getResourceAsStream("/" + entry)) {
            if (in == null) {
                throw new HarnessException("no class " + type);
            }
            in.transferTo(out);
        }
        out.closeEntry();
    }

    private List<String> exec(String pod) {
        return new ArrayList<>(namespace.command("exec", "-i", pod, "--"));
    }

    private static List<String> javaWords(Class<?> main) {
        return ClientPlace.javaWords(
                "/opt/java/bin/java", "/client/client.jar:/opt/dunlin/lib/*", LOGIN, main);
    }

    @Override
    public List<String> java(Class<?> main) {
        List<String> words = exec(JAVA_POD);
        words.addAll(javaWords(main));
        return words;
    }

    @Override
    public List<String> python() {
        List<String> words = exec(PYTHON_POD);
        words.addAll(ClientPlace.pythonWords(LIBRARY, LOGIN, "/client/redis-py.py"));
        return words;
    }
}
