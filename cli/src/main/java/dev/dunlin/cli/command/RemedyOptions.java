// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ChecklistItem;
import dev.dunlin.controlplane.v1.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Adds the options that have led to the cluster to each remedy. Without them, a pasted command would go to the local
/// cluster.
///
/// @param seeds nodes of the cluster, for commands that use no control plane
record RemedyOptions(
        Session session, CommonOptions common, CommandLine.ParseResult typed, List<String> seeds) {
    private static final Set<String> OF_THE_CHECK = Set.of("--production", "--skip", "--output");
    private static final Set<String> WITHOUT_CONTROL_PLANE =
            Set.of("backup", "archive", "rehearse", "restore", "import", "standby", "set-aside");

    ChecklistItem complete(ChecklistItem item) {
        return item.toBuilder()
                .clearFindings()
                .addAllFindings(item.getFindingsList().stream().map(this::complete).toList())
                .build();
    }

    private Finding complete(Finding finding) {
        var words = new ArrayList<>(finding.getRemedyArgumentsList());
        if (words.size() < 2 || !words.getFirst().equals("clusterctl")) {
            return finding;
        }
        int placeholder = Collections.indexOfSubList(words, List.of("--seed", "HOST:PORT"));
        if (placeholder >= 0) {
            words.subList(placeholder, placeholder + 2).clear();
        }
        String note = finding.getNote();
        if (words.contains("--seed")) {
            return finding;
        } else if (words.get(1).equals("up")) {
            words.addAll(options("--dir"::equals));
        } else if (words.get(1).equals("create")) {
            words.addAll(options(name -> name.matches("--(user|.*password.*|node-tls.*)")));
        } else if (common.seed != null || !WITHOUT_CONTROL_PLANE.contains(words.get(1))) {
            words.addAll(options(name -> !OF_THE_CHECK.contains(name)));
        } else if (session.isLocal(common)
                && new ClusterDirectory(session.directory(common)).load().isPresent()) {
            words.addAll(List.of("--dir", session.directory(common).toString()));
        } else {
            words.addAll(List.of("--seed", String.join(",", seeds)));
            note +=
                    (note.isEmpty() ? "" : "; ")
                            + "add --password-file and --node-tls-ca if the nodes need them";
        }
        return finding.toBuilder()
                .clearRemedyArguments()
                .addAllRemedyArguments(words)
                .setNote(note)
                .setRemedy(
                        Words.printable(
                                words.stream()
                                        .map(RemedyOptions::quoted)
                                        .collect(Collectors.joining(" "))))
                .build();
    }

    private List<String> options(Predicate<String> wanted) {
        var words = new ArrayList<String>();
        for (OptionSpec option : typed.matchedOptions()) {
            if (wanted.test(option.longestName())) {
                words.add(option.longestName());
                if (option.arity().max() > 0) {
                    words.addAll(option.originalStringValues());
                }
            }
        }
        return words;
    }

    private static String quoted(String word) {
        return word.matches("[\\w./=:,+@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
