// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.BACKUP;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CALL;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.IMPORT;

import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Commands of clusterctl that copy data.
final class DataFaults {
    /// How long these commands wait for a primary that is down.
    private static final String WAIT_SECONDS = "8";

    private DataFaults() {}

    static Fault rewrite(FaultContext context) {
        return ClusterctlFaults.of(
                context,
                "-",
                "call BGREWRITEAOF",
                () -> context.admin.operator.attempt(CALL, "BGREWRITEAOF"));
    }

    /// A backup syncs like a replica. If a primary counted it as a copy, the checkers would find the writes that are lost.
    static Fault backup(FaultContext context) {
        Operator operator = context.admin.operator;
        String place = operator.clusterctl.file("backups").toString();
        return ClusterctlFaults.of(
                context,
                "-",
                "backup",
                () -> operator.attempt(BACKUP, place, "--keep", "1", "--wait", WAIT_SECONDS));
    }

    static Fault importFile(FaultContext context) {
        Operator operator = context.admin.operator;
        String name = StoredItemFaults.newLibraryName();
        String code = StoredItemFaults.library(name, 1);
        String file =
                operator.clusterctl.write(
                        "import.aof",
                        resp("SET", name, "imported") + resp("FUNCTION", "LOAD", code));
        return ClusterctlFaults.of(
                context,
                "-",
                "import " + name,
                () -> {
                    Result result =
                            operator.attempt(
                                    IMPORT, file, "--merge", "--yes", "--wait", WAIT_SECONDS);
                    // In other modes a failover may lose what was imported.
                    if (context.admin.isLossless()) {
                        operator.note(result, new Item(Item.Kind.FUNCTION, name), code);
                    }
                    return result;
                });
    }

    /// @param words in ASCII
    private static String resp(String... words) {
        return Stream.of(words)
                .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
    }
}
