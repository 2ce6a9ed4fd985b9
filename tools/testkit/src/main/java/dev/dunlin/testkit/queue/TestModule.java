// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The tests of one Maven module, and how its POM says to run them.
///
/// @param forks how many of its classes may run at the same time
/// @param excludedTags separated by commas
record TestModule(
        Path directory,
        List<String> classes,
        int forks,
        List<String> jvmOptions,
        Map<String, String> environment,
        String excludedTags) {
    Path reports() {
        return directory.resolve("target/surefire-reports");
    }
}
