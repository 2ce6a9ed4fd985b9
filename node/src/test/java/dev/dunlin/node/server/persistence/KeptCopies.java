// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

/// The copies that a node in a test has set aside.
final class KeptCopies {
    private KeptCopies() {}

    static List<SetAsideCopy> copies(Node node) {
        var fields = new HashMap<String, String>();
        TestNodes.ask(node, "INFO", "persistence")
                .lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1]));
        return SetAsideCopy.of(fields);
    }

    /// {@return the newest copy with this reason, once there is one}
    static SetAsideCopy await(Node node, String reason) {
        Await.until(
                "a copy is set aside as " + reason,
                () -> copies(node).stream().anyMatch(copy -> copy.reason().equals(reason)));
        return copies(node).stream()
                .filter(copy -> copy.reason().equals(reason))
                .toList()
                .getLast();
    }

    /// {@return the directory of that copy, for a node with the usual file names}
    static Path await(Node node, Path dir, String reason) {
        return dir.resolve("set-aside").resolve(await(node, reason).name());
    }
}
