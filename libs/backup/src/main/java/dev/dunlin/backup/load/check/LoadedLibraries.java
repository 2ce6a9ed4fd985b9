// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.util.ArrayList;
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
public final class LoadedLibraries {
    /// The name is in the first line, such as `#!lua name=shop`.
    private static final Pattern NAME = Pattern.compile("#![^\\n]*?\\s(?i:name)=[\"']?(\\w+)");

    /// The last code of each library, by name.
    private final Map<String, String> code = new TreeMap<>();

    /// Takes a FUNCTION command, and ignores any but FUNCTION LOAD.
    void record(List<byte[]> command) {
        if (CommandText.word(command, 1).equals("LOAD")) {
            add(command.getLast());
        }
    }

    private void add(byte[] library) {
        String source = new String(library, ISO_8859_1);
        Matcher name = NAME.matcher(source);
        if (name.lookingAt()) {
            code.put(name.group(1), source);
        }
    }

    /// {@return the libraries in each reply to FUNCTION DUMP} An empty reply has none.
    public static List<LoadedLibraries> of(List<byte[]> payloads) throws IOException {
        List<LoadedLibraries> all = new ArrayList<>();
        for (byte[] payload : payloads) {
            all.add(new LoadedLibraries());
            if (payload.length > 0) {
                all.getLast().addAll(payload);
            }
        }
        return all;
    }

    private void addAll(byte[] payload) throws IOException {
        var body = new ByteArrayOutputStream();
        var rdb = new PayloadFile(body);
        rdb.functions(payload);
        rdb.end();
        var reader =
                new RdbReader(
                        RdbSource.of(
                                new SequenceInputStream(
                                        new ByteArrayInputStream(rdb.header()),
                                        new ByteArrayInputStream(body.toByteArray())),
                                RdbReader.MAGIC_BYTES + (long) body.size()),
                        new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, false, true));
        while (reader.next() instanceof RdbRecord.Function(byte[] source)) {
            add(source);
        }
    }

    /// {@return the commands that turn the first libraries into the second} They delete first, because a function may have moved.
    public static List<List<byte[]>> changes(
            List<LoadedLibraries> before, List<LoadedLibraries> after) {
        List<List<byte[]>> commands = new ArrayList<>();
        Map<String, String> old = merged(before);
        Map<String, String> now = merged(after);
        old.forEach((name, source) -> {
            if (!source.equals(now.get(name))) {
                commands.add(ValueCommands.words("FUNCTION", "DELETE", name));
            }
        });
        now.forEach((name, source) -> {
            if (!source.equals(old.get(name))) {
                commands.add(
                        ValueCommands.words(
                                "FUNCTION", "LOAD", "REPLACE", source.getBytes(ISO_8859_1)));
            }
        });
        return commands;
    }

    private static Map<String, String> merged(List<LoadedLibraries> libraries) {
        Map<String, String> all = new TreeMap<>();
        libraries.forEach(each -> all.putAll(each.code));
        return all;
    }

    /// {@return a warning for each library whose code is not the same in all inputs that have it}
    ///
    /// @param inputs their names
    /// @param libraries those of each input, in the same order
    /// @param losses gets the names of those libraries
    public static Collection<String> conflicts(
            List<String> inputs, List<LoadedLibraries> libraries, LoadLosses losses) {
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
                                    + inputs.get(first)
                                    + " and "
                                    + inputs.get(i)
                                    + "; each node keeps only one version, so run FUNCTION LOAD REPLACE with the right one on every primary afterwards");
                }
            }
        }
        warnings.keySet().forEach(name -> losses.add(OmissionKind.LIBRARY_VERSIONS, name));
        return warnings.values();
    }
}
