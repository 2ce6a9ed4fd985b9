// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.base.text.Phrase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The values of all directives of one node.
///
/// A part of the node that caches a value derived from settings either registers with [#onChange],
/// or compares [#changes].
///
/// Thread: filled before the node starts, then owned by its loop.
public final class Settings {
    /// All names, aliases included, in alphabetical order.
    private final Map<String, Setting<?>> byName = new TreeMap<>();

    private final Map<Setting<?>, Object> values = new HashMap<>();
    private final Set<Setting<?>> inFile = new HashSet<>();
    private final Set<Setting<?>> changed = new HashSet<>();
    private final Set<Setting<?>> implied = new HashSet<>();
    private final Map<Setting<?>, List<Runnable>> hooks = new HashMap<>();
    private final List<List<String>> users = new ArrayList<>();
    private final List<Renaming> renamings = new ArrayList<>();
    private final Map<String, String> ignored = new LinkedHashMap<>();
    private @Nullable Path file;
    private @Nullable Origin origin;
    private boolean awaitsNews = true;
    private @Nullable TlsMaterial certificate;
    private int nodesInProcess = 1;
    private int changes;

    /// Reads the files and arguments of a node again. Any thread that may wait for the disk.
    @FunctionalInterface
    public interface Origin {
        Settings read() throws ConfigException;
    }

    public Settings() {
        for (Setting<?> setting : Directives.all()) {
            byName.put(setting.name(), setting);
            String alias = setting.alias();
            if (alias != null) {
                byName.put(alias, setting);
            }
            values.put(setting, setting.defaultValue());
        }
    }

    /// {@return settings with the same values and file; hooks are not copied}
    public Settings copy() {
        var copy = new Settings();
        copy.values.putAll(values);
        copy.inFile.addAll(inFile);
        copy.changed.addAll(changed);
        copy.implied.addAll(implied);
        copy.users.addAll(users);
        copy.renamings.addAll(renamings);
        copy.ignored.putAll(ignored);
        copy.file = file;
        copy.origin = origin;
        copy.awaitsNews = awaitsNews;
        copy.certificate = certificate;
        copy.nodesInProcess = nodesInProcess;
        return copy;
    }

    /// {@return the value that a setting has now}
    @SuppressWarnings(
            "unchecked") // `values` only ever holds a setting's own type: see `set` and `parse`.
    public <T> T get(Setting<T> setting) {
        return (T) Objects.requireNonNull(values.get(setting));
    }

    /// {@return the value as CONFIG GET prints it}
    public <T> String text(Setting<T> setting) {
        return setting.type().format(get(setting));
    }

    /// {@return a counter that changes with each change of a setting, so that derived values can be
    /// cached until then}
    public int changes() {
        return changes;
    }

    /// {@return whether the configuration file or the command line names this directive}
    public boolean isGiven(Setting<?> setting) {
        return inFile.contains(setting);
    }

    /// {@return whether this directive [is given][#isGiven], or was changed while the node runs}
    public boolean isExplicit(Setting<?> setting) {
        return isGiven(setting) || changed.contains(setting);
    }

    /// {@return how many nodes share the memory of this process (`--nodes`)}
    public int nodesInProcess() {
        return nodesInProcess;
    }

    public void nodesInProcess(int count) {
        nodesInProcess = count;
    }

    public <T> void set(Setting<T> setting, T value) {
        values.put(setting, value);
        changes++;
    }

    /// Sets a value that follows from the node's state, unless the directive [is explicit][#isExplicit]. It calls no hooks.
    public <T> void imply(Setting<T> setting, T value) {
        implied.add(setting);
        if (!isExplicit(setting) && !get(setting).equals(value)) {
            set(setting, value);
        }
    }

    /// {@return whether the value is that of [#imply]} A file must not get it, because it would then count as chosen.
    public boolean isImplied(Setting<?> setting) {
        return implied.contains(setting) && !isExplicit(setting);
    }

    /// The last change has put back the value that the node was started with, which is no choice.
    public void forgetChange(Setting<?> setting) {
        changed.remove(setting);
    }

    /// {@return the directive of this name in any case, or null}
    public @Nullable Setting<?> find(String name) {
        return byName.get(name.toLowerCase(Locale.ROOT));
    }

    /// {@return all names in alphabetical order, aliases included, each with its setting}
    public Collection<Map.Entry<String, Setting<?>>> names() {
        return Collections.unmodifiableCollection(byName.entrySet());
    }

    /// {@return the configuration file that the node was started with, or null}
    public @Nullable Path file() {
        return file;
    }

    public void file(Path newFile) {
        file = newFile;
    }

    /// {@return what a start would read now; a copy of these settings if they are from no file} It waits for the disk.
    public Settings readAgain() throws ConfigException {
        return origin == null ? copy() : origin.read();
    }

    void origin(Origin newOrigin) {
        origin = newOrigin;
    }

    /// {@return whether a primary of a cluster waits a moment after its start, because it may have been replaced}
    public boolean awaitsNews() {
        return awaitsNews;
    }

    /// For clusters within one process, whose data does not matter. There is no directive for this.
    public void awaitsNews(boolean yes) {
        awaitsNews = yes;
    }

    /// {@return what TLS uses instead of the files that the directives name, or null}
    public @Nullable TlsMaterial certificate() {
        return certificate;
    }

    /// For the nodes of a warm-up. There is no directive for this.
    public void certificate(TlsMaterial inMemory) {
        certificate = inMemory;
    }

    /// {@return the file that a directive names} As in Redis, a relative name begins at `dir`.
    public Path path(Setting<String> name) {
        return dir().resolve(get(name));
    }

    public boolean hasDirOf(Settings other) {
        return dir().equals(other.dir());
    }

    private Path dir() {
        return Path.of(get(Directives.DIR)).toAbsolutePath().normalize();
    }

    /// {@return the `user` lines: each a name and its rules, with one character for each byte}
    public List<List<String>> users() {
        return Collections.unmodifiableList(users);
    }

    void addUser(List<String> declaration) {
        users.add(declaration);
    }

    /// {@return the lines that are no setting and have no effect, each with the reason}
    Map<String, String> ignored() {
        return Collections.unmodifiableMap(ignored);
    }

    void addIgnored(String name, String reason) {
        ignored.put(name, reason);
    }

    /// A `rename-command` line.
    ///
    /// @param to empty to remove the command
    public record Renaming(String from, String to) {}

    public List<Renaming> renamings() {
        return Collections.unmodifiableList(renamings);
    }

    void addRenaming(Renaming renaming) {
        renamings.add(renaming);
    }

    /// Sets a directive from the words of a configuration line. Repeated lines accumulate where
    /// they do in Redis, as for `save`.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public void parse(String name, List<String> words) {
        Setting<?> setting = find(name);
        if (setting == null) {
            throw new IllegalArgumentException(Phrase.BAD_DIRECTIVE.toString());
        }
        boolean again = !inFile.add(setting);
        parseOnto(setting, words, again);
    }

    private <T> void parseOnto(Setting<T> setting, List<String> words, boolean again) {
        SettingType<T> type = setting.type();
        // `save "60 1"` is the same as `save 60 1`, as is `--save "60 1"`.
        List<String> all =
                type.splitsWords() && words.size() == 1 && !words.getFirst().isEmpty()
                        ? SettingTypes.splitValue(words.getFirst())
                        : words;
        set(setting, type.parseOnto(get(setting), all, again));
    }

    // Changes while the node runs

    /// One directive and the value that CONFIG SET gives it.
    public record Change(Setting<?> setting, String name, String value) {}

    /// Why a change was refused.
    public static final class RefusedException extends Exception {
        private final Change change;

        RefusedException(Change change, IllegalArgumentException cause) {
            super(cause.getMessage(), cause);
            this.change = change;
        }

        public Change change() {
            return change;
        }

        /// {@return the part of the error text that says what is wrong}
        public String reason() {
            return String.valueOf(getMessage());
        }
    }

    /// Calls `hook` after each change of one of these settings by CONFIG SET. It may throw [IllegalArgumentException] to have the change
    /// undone; then it is called once more with the old values.
    public void onChange(Runnable hook, Setting<?>... of) {
        for (Setting<?> setting : of) {
            hooks.computeIfAbsent(setting, none -> new ArrayList<>()).add(hook);
        }
    }

    /// Makes all of these changes or none.
    ///
    /// @throws RefusedException naming the change that was not possible
    public void change(List<Change> all) throws RefusedException {
        Map<Setting<?>, Object> before = new LinkedHashMap<>();
        for (Change change : all) {
            before.put(change.setting(), get(change.setting()));
        }
        for (Change change : all) {
            try {
                change(change.setting(), change.value());
            } catch (IllegalArgumentException refused) {
                restore(before);
                throw new RefusedException(change, refused);
            }
        }
        Set<Runnable> called = new HashSet<>();
        for (Change change : all) {
            for (Runnable hook : hooks.getOrDefault(change.setting(), List.of())) {
                if (!called.add(hook)) {
                    continue;
                }
                try {
                    hook.run();
                } catch (IllegalArgumentException refused) {
                    restore(before);
                    called.forEach(each -> runAgain(each, refused));
                    throw new RefusedException(change, refused);
                }
            }
        }
        changed.addAll(before.keySet());
    }

    /// A hook may refuse the old values too, if they name a file that has since become invalid. It
    /// then keeps its current state.
    private static void runAgain(Runnable hook, IllegalArgumentException refused) {
        try {
            hook.run();
        } catch (IllegalArgumentException again) {
            refused.addSuppressed(again);
        }
    }

    private <T> void change(Setting<T> setting, String value) {
        SettingType<T> type = setting.type();
        List<String> words = type.splitsWords() ? SettingTypes.splitValue(value) : List.of(value);
        set(setting, type.parseOnto(get(setting), words, false));
    }

    private void restore(Map<Setting<?>, Object> before) {
        values.putAll(before);
        changes++;
    }
}
