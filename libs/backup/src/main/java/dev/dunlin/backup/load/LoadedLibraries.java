// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.log.CommandText;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The function libraries that one input loads. Each node of the target gets those of all inputs,
/// and can keep only one version of each.
///
/// Thread: that of its input.
final class LoadedLibraries {
    /// The name is in the first line, such as `#!lua name=shop`.
    private static final Pattern NAME = Pattern.compile("#![^\\n]*?\\s(?i:name)=[\"']?(\\w+)");

    /// The last code of each library, by name.
    private final Map<String, String> code = new TreeMap<>();

    /// Takes a FUNCTION command, and ignores any but FUNCTION LOAD.
    void record(List<byte[]> command) {
        if (CommandText.word(command, 1).equals("LOAD")) {
            String source = new String(command.getLast(), ISO_8859_1);
            Matcher name = NAME.matcher(source);
            if (name.lookingAt()) {
                code.put(name.group(1), source);
            }
        }
    }

    /// {@return a warning for each library whose code is not the same in all inputs that have it}
    ///
    /// @param libraries those of each input, in the same order
    static Collection<String> conflicts(
            List<? extends Input> inputs, List<LoadedLibraries> libraries) {
        Map<String, Integer> firstInput = new HashMap<>();
        Map<String, String> warnings = new TreeMap<>();
        for (int i = 0; i < inputs.size(); i++) {
            for (var library : libraries.get(i).code.entrySet()) {
                String name = library.getKey();
                Integer first = firstInput.putIfAbsent(name, i);
                if (first != null
                        && !library.getValue().equals(libraries.get(first).code.get(name))) {
                    warnings.putIfAbsent(
                            name,
                            "warning: the function library "
                                    + name
                                    + " differs between "
                                    + inputs.get(first).name()
                                    + " and "
                                    + inputs.get(i).name()
                                    + "; each node keeps only one version, so run FUNCTION LOAD REPLACE with the right one on every primary afterwards");
                }
            }
        }
        return warnings.values();
    }
}
