// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import dev.dunlin.base.text.Phrase;
import dev.dunlin.base.text.PlainText;
import dev.dunlin.formats.codec.ConfigWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the text of a redis.conf into [Settings].
///
/// Thread: one reader per start of a node.
public final class ConfigFile {
    public static final int INPUT_BYTES_MAX = 16 << 20;
    private static final int INCLUDE_DEPTH_MAX = 16;

    private static final String BAD_DIRECTIVE = Phrase.BAD_DIRECTIVE.toString();

    /// A name also ends at a character that only looks like a space, because a password may follow.
    private static final Pattern NAME = Pattern.compile("[^\\p{Z}\\p{C}\\uFFFD]+");

    private final Settings settings;

    /// Gets the wrong lines; null if the first one ends the reading.
    private @Nullable List<String> problems;

    ConfigFile(Settings settings) {
        this.settings = settings;
    }

    /// Reads all lines that are right into `settings`. {@return what is wrong with the others}
    ///
    /// @param name of a file, or `-` for `stdin`
    public static List<String> problems(String name, InputStream stdin, Settings settings) {
        List<String> found = new ArrayList<>();
        var reader = new ConfigFile(settings);
        reader.problems = found;
        try {
            if (name.equals("-")) {
                reader.load(ofInput(stdin.readNBytes(INPUT_BYTES_MAX)), "");
            } else {
                reader.load(read(Path.of(name)), name);
            }
            reader.check();
        } catch (ConfigException | IOException e) {
            found.add(reason(e));
        }
        return found;
    }

    /// {@return the last line of an error, which says what is wrong without quoting the file}
    static String reason(Exception e) {
        return String.valueOf(e.getMessage()).lines().reduce("", (_, last) -> last);
    }

    /// {@return the text of the standard input, with one character for each byte}
    static String ofInput(byte[] input) throws ConfigException {
        try {
            return PlainText.raw(input);
        } catch (IOException e) {
            throw new ConfigException(
                    "Fatal error, can't read the configuration from stdin: " + e.getMessage());
        }
    }

    /// {@return the text of a file, with one character for each byte}
    ///
    /// @throws ConfigException with the message of redis-server
    static String read(Path file) throws ConfigException {
        try {
            return TextFiles.readEdited(file);
        } catch (IOException e) {
            throw new ConfigException("Fatal error, can't open config file " + e.getMessage());
        }
    }

    /// Applies all lines.
    ///
    /// @param source where they are from, for the message about a line that is wrong
    void load(String content, String source) throws ConfigException {
        load(content, source, 0);
    }

    /// Checks what only all lines together show.
    void check() throws ConfigException {
        if (settings.get(Directives.CLUSTER_ENABLED)
                && !settings.get(Directives.REPLICA_OF).isEmpty()) {
            throw ConfigException.general("replicaof directive not allowed in cluster mode");
        }
        if (!settings.users().isEmpty() && !settings.get(AccessDirectives.ACL_FILE).isEmpty()) {
            throw ConfigException.general(
                    "users are declared both by `user` lines and in aclfile; move them all to one of the two");
        }
    }

    private void load(String content, String source, int depth) throws ConfigException {
        if (depth > INCLUDE_DEPTH_MAX) {
            throw ConfigException.general("include directives are nested too deeply");
        }
        String[] lines = content.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            String line = lines[i].strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                apply(line, depth);
            } catch (IllegalArgumentException e) {
                String shown = PlainText.shown(line);
                String reason = e.getMessage() + PlainText.invisibleIn(shown);
                if (problems == null) {
                    throw ConfigException.inLine(i + 1, source, withoutPassword(shown), reason);
                }
                String place = source.isEmpty() ? "" : source + ":" + (i + 1) + ": ";
                // An unknown directive may have a password.
                problems.add(place + nameOf(shown) + ": " + reason);
            }
        }
    }

    private static String nameOf(String line) {
        return NAME.matcher(line).results().map(MatchResult::group).findFirst().orElse("");
    }

    /// {@return a line as the log may show it}
    private String withoutPassword(String line) {
        String name = nameOf(line);
        Setting<?> setting = settings.find(name);
        boolean secret =
                setting == null
                        ? name.matches("(?i)user|rename-command")
                        : setting.type().isSecret();
        return secret ? name + " (redacted)" : line;
    }

    private void apply(String line, int depth) throws ConfigException {
        List<String> all =
                ConfigWords.splitBytes(line)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "Unbalanced quotes in configuration line"));
        if (all.isEmpty()) {
            return;
        }
        List<String> bytes = all.subList(1, all.size());
        if (all.getFirst().equalsIgnoreCase("user") && !bytes.isEmpty()) {
            // Patterns and passwords need not be text.
            settings.addUser(bytes);
            return;
        }
        List<String> words = bytes.stream().map(ConfigWords::decode).toList();
        switch (all.getFirst().toLowerCase(Locale.ROOT)) {
            case "include" -> include(words, depth);
            case "rename-command" -> rename(words);
            case "loadmodule" -> BundledModules.load(words, settings);
            // Redis has removed these directives, and still ignores them.
            case "list-max-ziplist-entries", "list-max-ziplist-value", "lua-replicate-commands" -> {
                if (words.size() != 1) {
                    throw new IllegalArgumentException(BAD_DIRECTIVE);
                }
            }
            case String name -> set(name, words);
        }
    }

    private void set(String name, List<String> words) {
        String reason = BundledModules.reasonToIgnore(name);
        if (reason == null) {
            settings.parse(name, words);
        } else {
            settings.addIgnored(name, reason);
        }
    }

    private void include(List<String> words, int depth) throws ConfigException {
        if (words.size() != 1) {
            throw new IllegalArgumentException(BAD_DIRECTIVE);
        }
        for (Path file : expand(words.getFirst())) {
            load(read(file), file.toString(), depth + 1);
        }
    }

    /// {@return the file of this name, or all that its pattern matches in alphabetical order}
    private static List<Path> expand(String name) throws ConfigException {
        Path path = Path.of(name);
        String pattern = String.valueOf(path.getFileName());
        if (!pattern.contains("*") && !pattern.contains("?") && !pattern.contains("[")) {
            return List.of(path);
        }
        List<Path> files = new ArrayList<>();
        Path directory = path.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return files;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern)) {
            found.forEach(files::add);
        } catch (IOException e) {
            throw new ConfigException("Fatal error, can't list '" + name + "': " + e.getMessage());
        }
        files.sort(null);
        return files;
    }

    private void rename(List<String> words) {
        if (words.size() != 2) {
            throw new IllegalArgumentException(BAD_DIRECTIVE);
        }
        if (!words.get(1).matches("\\p{ASCII}*")) {
            throw new IllegalArgumentException("the new name must be ASCII");
        }
        settings.addRenaming(
                new Settings.Renaming(
                        words.get(0).toLowerCase(Locale.ROOT),
                        words.get(1).toLowerCase(Locale.ROOT)));
    }
}
