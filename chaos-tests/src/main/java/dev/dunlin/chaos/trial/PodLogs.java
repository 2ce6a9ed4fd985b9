// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Saves the objects, events and logs of a namespace after a failure.
final class PodLogs {
    private final Namespace namespace;
    private final Path folder;

    private PodLogs(Namespace namespace, Path folder) {
        this.namespace = namespace;
        this.folder = folder;
    }

    static void save(Namespace namespace, Path folder) {
        try {
            var logs = new PodLogs(namespace, Files.createDirectories(folder));
            logs.write("pods.txt", "get", "statefulsets,pods,services,pvc", "-o", "wide");
            logs.write("events.txt", "get", "events", "--sort-by=.lastTimestamp");
            for (Release.Pod pod : Release.in(namespace).pods()) {
                logs.write(pod.name() + ".log", "logs", "--timestamps", pod.name());
                logs.write(pod.name() + ".before.log", "logs", "--previous", pod.name());
            }
        } catch (IOException e) {
            throw new HarnessException("cannot write to " + folder, e);
        }
    }

    private void write(String file, String... command) throws IOException {
        Optional<String> text = namespace.tryKubectl(command);
        if (text.isPresent()) {
            Files.writeString(folder.resolve(file), text.get());
        }
    }
}
