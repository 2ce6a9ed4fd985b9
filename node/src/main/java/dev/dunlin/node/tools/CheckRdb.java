// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tools;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.text.Escapes;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.Unsupported;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `dunlin-node check-rdb`: checks whether a dump file can be loaded. Its output is that of redis-check-rdb.
///
/// Every record and element is read by the same code as when a node starts, so a node loads any file that passes. The only
/// exception is a key or an element that occurs twice, which is noticed only when it is stored.
///
/// Thread: one, which waits for the disk.
public final class CheckRdb {
    static final String USAGE =
            """
            Usage: dunlin-node check-rdb [--rdb-version-check relaxed] <file.rdb>

            Checks a dump file, written by SAVE or BGSAVE of Dunlin or Redis, from its first byte to its
            checksum. Prints what it finds, and at which offset; the file is never changed.
            The option tries a file of a newer version, as the directive of that name does.

            Exit status: 0 when the file can be loaded, 1 when it cannot.

            Examples:
              dunlin-node check-rdb /var/lib/redis/dump.rdb
              dunlin-node check-rdb dump.rdb && cp dump.rdb backup/
            """;

    static final String REPAIRED = "A value is repaired when it is loaded: ";

    /// The tool does not know the `databases` setting, so it accepts any number.
    private static final int DATABASES_MAX = Integer.MAX_VALUE;

    private final PrintStream out;
    private final long unixMs;
    private final Map<RdbType, Long> keysByType = new EnumMap<>(RdbType.class);
    private long keys;
    private long expires;
    private long expired;
    private long functions;
    private long moduleKeys;

    private CheckRdb(PrintStream out, long unixMs) {
        this.out = out;
        this.unixMs = unixMs;
    }

    /// Runs the tool.
    ///
    /// @param all what follows `check-rdb`
    /// @return the exit status
    public static int run(List<String> all, PrintStream out) {
        List<String> words = new ArrayList<>(all);
        int option = Collections.indexOfSubList(words, List.of("--rdb-version-check", "relaxed"));
        if (option >= 0) {
            words.subList(option, option + 2).clear();
        }
        if (words.size() != 1 || words.getFirst().startsWith("--")) {
            out.print(USAGE);
            return words.equals(List.of("--help")) ? 0 : 1;
        }
        return new CheckRdb(out, System.currentTimeMillis())
                .check(Path.of(words.getFirst()), option >= 0);
    }

    private int check(Path file, boolean newerVersions) {
        say(0, "Checking RDB file " + file);
        try (InputStream input = Files.newInputStream(file)) {
            var reader =
                    new RdbReader(
                            RdbSource.of(input, Files.size(file)),
                            new RdbLimits(
                                    RdbLimits.STRING_BYTES_MAX,
                                    DATABASES_MAX,
                                    true,
                                    newerVersions));
            return check(reader);
        } catch (NoSuchFileException e) {
            out.println("Cannot open file " + file + ": No such file or directory");
        } catch (IOException e) {
            out.println("Cannot read file " + file + ": " + e.getMessage());
        }
        return 1;
    }

    private int check(RdbReader reader) throws IOException {
        reader.onRepair(repair -> say(reader.offset(), REPAIRED + repair.message()));
        try {
            RdbRecord record;
            do {
                record = reader.next();
                note(reader, record);
            } while (!(record instanceof RdbRecord.End));
        } catch (RdbFormatException e) {
            out.println("--- RDB ERROR DETECTED ---");
            say(e.offset(), e.reason());
            if (e.nextStep() != null) {
                out.println("[additional info] Next step: " + e.nextStep());
            }
            byte[] key = reader.currentKey();
            if (key != null) {
                out.println("[additional info] Reading key '" + printable(key) + "'");
            }
            RdbType type = reader.currentType();
            if (type != null) {
                out.println(
                        "[additional info] Reading type " + type.code() + " (" + name(type) + ")");
            }
            statistics();
            return 1;
        }
        say(
                reader.offset(),
                reader.hasChecksum()
                        ? "Checksum OK"
                        : "RDB file was saved with checksum disabled: no check performed.");
        if (moduleKeys > 0) {
            say(
                    reader.offset(),
                    "The file is intact, but no node can load it: "
                            + moduleKeys
                            + " keys belong to modules");
            statistics();
            return 1;
        }
        say(reader.offset(), "\\o/ RDB looks OK! \\o/");
        statistics();
        return 0;
    }

    private void note(RdbReader reader, RdbRecord record) {
        switch (record) {
            case RdbRecord.Aux(String name, String _) when name.equals(Receipt.FIELD) -> {}
            case RdbRecord.Aux(String name, String value) ->
                    say(
                            reader.offset(),
                            "AUX FIELD " + printable(name) + " = '" + printable(value) + "'");
            case RdbRecord.SelectDb(int db) -> say(reader.offset(), "Selecting DB ID " + db);
            case RdbRecord.Function _ -> functions++;
            case RdbRecord.ModuleAux aux ->
                    say(
                            reader.offset(),
                            "MODULE AUX for: "
                                    + aux.module()
                                    + "; a node does not load the "
                                    + aux.description());
            case RdbRecord.Entry entry -> {
                note(entry);
                if (entry.value() instanceof RdbValue.Opaque(String module) && moduleKeys++ == 0) {
                    say(reader.offset(), Unsupported.module(module).message(entry.key()));
                }
            }
            case RdbRecord.ResizeDb _ -> {}
            case RdbRecord.End(long skipped) -> {
                if (skipped > 0) {
                    say(
                            reader.offset(),
                            skipped
                                    + " keys are empty collections, which are skipped when loading");
                }
            }
        }
    }

    private void note(RdbRecord.Entry entry) {
        keys++;
        keysByType.merge(entry.value().type(), 1L, Long::sum);
        if (entry.expireAtMs() != RdbRecord.Entry.NEVER) {
            expires++;
            expired += entry.expireAtMs() < unixMs ? 1 : 0;
        }
    }

    private void statistics() {
        out.println("[info] " + keys + " keys read");
        out.println("[info] " + expires + " expires");
        out.println("[info] " + expired + " already expired");
        if (functions > 0) {
            out.println("[info] " + functions + " function libraries");
        }
        keysByType.forEach((type, count) -> out.println("[info] " + count + " " + name(type)));
    }

    private void say(long offset, String text) {
        out.println("[offset " + offset + "] " + text);
    }

    private static String name(RdbType type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String printable(byte @Nullable [] text) {
        return text == null ? "" : printable(new String(text, ISO_8859_1));
    }

    /// Escapes everything that is not printable, so that a file cannot send control codes to the terminal.
    private static String printable(String text) {
        return Escapes.hex(text, Escapes::isBeyondAscii);
    }
}
