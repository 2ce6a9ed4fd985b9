// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The settings, ACL users and function libraries of a whole cluster, as every node stores them (ADR 38).
///
/// Its text has one character for each byte, and a line for each item:
///
/// ```
/// dunlin-configuration 1
/// version 7
/// setting maxmemory 3 1gb
/// user app 7 on #5e88... ~app:* +@all
/// user leaver 6 reset
/// end
/// ```
///
/// The number in an item's line is the version that last set it. In a value, a backslash, CR and LF are written as `\\`, `\r` and `\n`.
///
/// A deleted user keeps a line with the rule `reset`, so that no node takes it from its own files again.
///
/// The values of users contain password hashes, so they must not be shown or logged.
///
/// @param version rises with each change; 0 if nothing was ever stored
public record StoredConfiguration(long version, SortedMap<ConfigItem, Entry> entries) {
    public static final StoredConfiguration EMPTY = new StoredConfiguration(0, new TreeMap<>());

    /// The longest text.
    public static final int BYTES_MAX = 2 << 20;

    private static final String HEADER = "dunlin-configuration 1";
    private static final String DELETED = "reset";
    private static final Pattern PASSWORD = Pattern.compile("(?<=^| )[#><!]\\S*");
    private static final Pattern NAME = Pattern.compile("[!-~\\x80-\\xff]{1,256}");
    private static final Pattern VERSION = Pattern.compile("version (\\d{1,18})");
    private static final Pattern LINE =
            Pattern.compile("(setting|user|library) ([^ ]+) (\\d{1,18}) (.*)", Pattern.DOTALL);

    private static final Comparator<Entry> NEWER =
            Comparator.comparingLong(Entry::version)
                    .thenComparing(entry -> entry.value().equals(DELETED))
                    .thenComparing(Entry::value);

    /// @param value a setting's value, a user's rules, or a library's code
    /// @param version the version that last set it
    public record Entry(String value, long version) {}

    /// Copies the map. Throws `IllegalArgumentException` for a name that is not valid.
    public StoredConfiguration {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
        for (ConfigItem item : entries.keySet()) {
            if (!NAME.matcher(item.name()).matches()) {
                throw new IllegalArgumentException(
                        "a name must have 1 to 256 bytes, without spaces and control characters");
            }
        }
    }

    public Optional<String> value(ConfigItem item) {
        return Optional.ofNullable(entries.get(item))
                .filter(_ -> !isDeleted(item))
                .map(Entry::value);
    }

    /// {@return the value of each item, without the deleted users}
    public Map<ConfigItem, String> values() {
        return setSince(EMPTY);
    }

    /// {@return whether the item is a user that no node may have}
    public boolean isDeleted(ConfigItem item) {
        Entry entry = entries.get(item);
        return item.kind() == ConfigItem.Kind.USER
                && entry != null
                && entry.value().equals(DELETED);
    }

    public boolean declares(Declaration declaration) {
        return isDeleted(declaration.item());
    }

    /// {@return the same version, with the declarations that are true here and without the false ones} Call it on the result of [#next].
    public StoredConfiguration declaring(Map<Declaration, Boolean> declarations) {
        var changed = new TreeMap<>(entries);
        declarations.forEach((declaration, declared) -> {
            if (declared) {
                changed.putIfAbsent(declaration.item(), new Entry(DELETED, version));
            } else {
                changed.remove(declaration.item());
            }
        });
        return new StoredConfiguration(version, changed);
    }

    /// {@return the declarations that were made (true) or withdrawn (false) since `before`}
    public Map<Declaration, Boolean> declaredSince(StoredConfiguration before) {
        return Stream.of(Declaration.values())
                .filter(each -> declares(each) != before.declares(each))
                .collect(Collectors.toMap(each -> each, this::declares));
    }

    public List<ConfigItem> deletedUsers() {
        return entries.keySet().stream().filter(this::isDeleted).toList();
    }

    /// {@return the next version, in which the items of `set` are set again even if their values stay} A removed user is deleted.
    public StoredConfiguration next(Map<ConfigItem, String> set, Collection<ConfigItem> removed) {
        var changed = new TreeMap<>(entries);
        for (ConfigItem item : removed) {
            if (item.kind() == ConfigItem.Kind.USER) {
                changed.put(item, new Entry(DELETED, version + 1));
            } else {
                changed.remove(item);
            }
        }
        set.forEach((item, value) -> changed.put(item, new Entry(value, version + 1)));
        return new StoredConfiguration(version + 1, changed);
    }

    /// {@return the same version without these items} Each node's own files decide about them, also about a user.
    public StoredConfiguration without(Collection<ConfigItem> items) {
        var changed = new TreeMap<>(entries);
        items.forEach(changed::remove);
        return new StoredConfiguration(version, changed);
    }

    /// {@return the next version, with the items and values of `earlier`}
    public StoredConfiguration revertedTo(StoredConfiguration earlier) {
        var changed = new TreeMap<ConfigItem, Entry>();
        earlier.entries.forEach((item, entry) -> {
            Entry present = entries.get(item);
            changed.put(
                    item,
                    present != null && present.value().equals(entry.value())
                            ? present
                            : new Entry(entry.value(), version + 1));
        });
        return new StoredConfiguration(version + 1, changed);
    }

    /// {@return the next version after two different ones with the same number} Both sides get the same result, in which a deleted user
    /// stays deleted.
    public StoredConfiguration mergedWith(StoredConfiguration other) {
        var merged = new TreeMap<ConfigItem, Entry>();
        for (StoredConfiguration side : List.of(this, other)) {
            side.entries.forEach((item, entry) -> {
                // An old item that one side lacks was removed there.
                if (entry.version() == version
                        || side.isDeleted(item)
                        || (entries.containsKey(item) && other.entries.containsKey(item))) {
                    merged.merge(item, entry, BinaryOperator.maxBy(NEWER));
                }
            });
        }
        return new StoredConfiguration(version + 1, merged);
    }

    /// {@return what a node that has `before` must set}
    public Map<ConfigItem, String> setSince(StoredConfiguration before) {
        var set = new TreeMap<ConfigItem, String>();
        entries.forEach((item, entry) -> {
            if (!entry.equals(before.entries.get(item)) && !isDeleted(item)) {
                set.put(item, entry.value());
            }
        });
        return set;
    }

    /// {@return what a node that has `before` must remove} It deletes a user if [#isDeleted] says so, and otherwise uses its own files.
    public List<ConfigItem> removedSince(StoredConfiguration before) {
        return Stream.concat(
                        before.entries.keySet().stream().filter(item -> !entries.containsKey(item)),
                        deletedUsers().stream()
                                .filter(user ->
                                        !Objects.equals(
                                                entries.get(user), before.entries.get(user))))
                .sorted()
                .toList();
    }

    /// {@return the items that were set or removed since `before`, in order}
    public List<ConfigItem> changedSince(StoredConfiguration before) {
        return Stream.concat(setSince(before).keySet().stream(), removedSince(before).stream())
                .sorted()
                .toList();
    }

    /// {@return what a node announces about this version} It does not depend on passwords, so it does not help to guess one.
    public ConfigurationStamp stamp() {
        var checksum = new CRC32C();
        entries.forEach((item, entry) -> {
            String value = PASSWORD.matcher(entry.value()).replaceAll("#");
            checksum.update(
                    (item + " " + entry.version() + " " + value + "\n")
                            .getBytes(StandardCharsets.ISO_8859_1));
        });
        return new ConfigurationStamp(version, (int) checksum.getValue());
    }

    /// {@return the text that [#parse] reads}
    public String text() {
        var text = new StringBuilder(HEADER).append("\nversion ").append(version).append('\n');
        entries.forEach((item, entry) ->
                text.append(
                                String.join(
                                        " ",
                                        item.kind().name().toLowerCase(Locale.ROOT),
                                        item.name(),
                                        Long.toString(entry.version()),
                                        entry.value()
                                                .replace("\\", "\\\\")
                                                .replace("\r", "\\r")
                                                .replace("\n", "\\n")))
                        .append('\n'));
        return text.append("end\n").toString();
    }

    /// Throws `IllegalArgumentException` with the reason, which quotes no value.
    public static StoredConfiguration parse(String text) {
        if (text.length() > BYTES_MAX) {
            throw new IllegalArgumentException("it is longer than " + BYTES_MAX + " bytes");
        }
        Iterator<String> lines = text.lines().iterator();
        if (!lines.hasNext() || !lines.next().equals(HEADER)) {
            throw new IllegalArgumentException("it does not begin with \"" + HEADER + "\"");
        }
        var version = VERSION.matcher(lines.hasNext() ? lines.next() : "");
        if (!version.matches()) {
            throw new IllegalArgumentException("line 2 is not a version");
        }
        var entries = new TreeMap<ConfigItem, Entry>();
        for (int number = 3; lines.hasNext(); number++) {
            String line = lines.next();
            if (line.equals("end") && !lines.hasNext()) {
                return new StoredConfiguration(Long.parseLong(version.group(1)), entries);
            }
            var parts = LINE.matcher(line);
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "line " + number + " is not a setting, a user or a library");
            }
            entries.put(
                    new ConfigItem(
                            ConfigItem.Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                            parts.group(2)),
                    new Entry(unescaped(parts.group(4)), Long.parseLong(parts.group(3))));
        }
        throw new IllegalArgumentException("its end is missing");
    }

    private static String unescaped(String text) {
        var value = new StringBuilder(text.length());
        boolean escaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (escaped) {
                value.append(c == 'n' ? '\n' : c == 'r' ? '\r' : c);
            } else if (c != '\\') {
                value.append(c);
            }
            escaped = !escaped && c == '\\';
        }
        return value.toString();
    }

    @Override
    public String toString() {
        return "version " + version + " " + entries.keySet();
    }
}
