// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.transfer;

import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.cli.base.CliException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// The omissions that the user accepts in a copy.
public final class AcceptOptions {
    @Option(
            names = "--accept",
            paramLabel = "KIND",
            split = ",",
            description =
                    "Go on, and exit with 0, despite omissions or doubts of these kinds. The error names the kinds that it needs.")
    List<String> names = new ArrayList<>();

    /// {@return the kinds, in a set that the caller may change}
    public Set<OmissionKind> kinds() {
        return names.stream()
                .map(AcceptOptions::kind)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(OmissionKind.class)));
    }

    private static OmissionKind kind(String name) {
        return Arrays.stream(OmissionKind.values())
                .filter(kind -> kind.toString().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        CliException.usage(
                                "--accept does not know the kind " + name,
                                "name some of "
                                        + Arrays.stream(OmissionKind.values())
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(", "))));
    }
}
