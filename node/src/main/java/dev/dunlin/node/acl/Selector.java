// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One set of commands, keys, channels and databases. A user may run a command if one selector allows all of it.
///
/// Thread: owned by the node's loop.
public final class Selector {
    private static final Pattern KEY_RULE =
            Pattern.compile(
                    "(?:~|%(R|W|RW|WR)(?:~|\\z))(.*)", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final String AFTER_ALL =
            "Adding a pattern after the * pattern (or the 'all%1$s' flag) is not valid and does not have any effect. Try 'reset%1$s' to start with an empty list of %2$s";

    /// A client cannot subscribe to a longer channel pattern.
    private static final int PATTERN_BYTES_MAX = 64 << 10;

    private final CommandRules commands;
    private final Patterns keys;
    private final Patterns channels;

    /// In rising order; null for all.
    private int @Nullable [] databases;

    Selector(boolean allChannels) {
        commands = new CommandRules();
        keys = new Patterns();
        channels = new Patterns();
        channels.reset(allChannels);
    }

    Selector(Selector other) {
        commands = new CommandRules(other.commands);
        keys = other.keys.copy();
        channels = other.channels.copy();
        databases = other.databases;
    }

    void apply(String rule, Catalog catalog) throws RuleException {
        switch (RuleText.lowerCase(rule)) {
            case "allkeys", "~*" -> keys.reset(true);
            case "resetkeys" -> keys.reset(false);
            case "allchannels", "&*" -> channels.reset(true);
            case "resetchannels" -> channels.reset(false);
            case "allcommands" -> commands.apply("+@all", catalog);
            case "nocommands" -> commands.apply("-@all", catalog);
            case "alldbs" -> databases = null;
            case "resetdbs" -> databases = new int[0];
            case String lower when lower.startsWith("db=") ->
                    databases = numbers(lower.substring("db=".length()));
            case String lower when lower.startsWith("+") || lower.startsWith("-") ->
                    commands.apply(lower, catalog);
            case String lower when lower.startsWith("~") || lower.startsWith("%") -> addKeys(rule);
            case String lower when lower.startsWith("&") -> addChannels(rule.substring(1));
            default -> throw new RuleException(RuleException.SYNTAX);
        }
    }

    private void addKeys(String rule) throws RuleException {
        if (keys.isAll()) {
            throw new RuleException(String.format(AFTER_ALL, "keys", "patterns"));
        }
        Matcher parts = KEY_RULE.matcher(RuleText.requireWord(rule));
        if (!parts.matches()) {
            throw new RuleException(RuleException.SYNTAX);
        }
        String letters = parts.group(1) == null ? "rw" : RuleText.lowerCase(parts.group(1));
        keys.add(parts.group(2), Need.ofKey(letters.contains("r"), letters.contains("w")));
    }

    private void addChannels(String pattern) throws RuleException {
        if (channels.isAll()) {
            throw new RuleException(String.format(AFTER_ALL, "channels", "channels"));
        }
        channels.add(RuleText.requireWord(pattern), Need.CHANNEL);
    }

    private static int[] numbers(String list) throws RuleException {
        var numbers = IntStream.builder();
        for (String word : list.split(",", -1)) {
            if (!word.matches("[+-]?\\d{1,18}")) {
                throw new RuleException(RuleException.SYNTAX);
            }
            long number = Long.parseLong(word);
            if (number < 0 || number > Integer.MAX_VALUE) {
                throw new RuleException("The provided database ID is out of range");
            }
            numbers.add((int) number);
        }
        return numbers.build().sorted().distinct().toArray();
    }

    /// {@return why the request is not allowed, or null when it is}
    @Nullable Denial check(Request request) {
        Denial denial = databases == null ? null : request.checkDatabases(this);
        if (denial != null) {
            return denial;
        }
        return commands.allows(request) ? request.checkNames(this) : Denial.COMMAND;
    }

    /// {@return whether a key or channel in native memory may be used like this}
    public boolean allows(Need need, long address, int bytes) {
        return switch (need) {
            case KEY, READ, WRITE, READ_AND_WRITE -> keys.matches(need, address, bytes);
            case CHANNEL -> channels.matches(need, address, bytes);
            case CHANNEL_PATTERN -> {
                byte[] pattern = new byte[Math.min(bytes, PATTERN_BYTES_MAX + 1)];
                Memory.copyOut(address, pattern, 0, pattern.length);
                yield channels.contains(need, new String(pattern, ISO_8859_1));
            }
        };
    }

    /// @param number of a database, or [Request#ALL_DATABASES]
    public boolean allowsDatabase(int number) {
        return databases == null || Arrays.binarySearch(databases, number) >= 0;
    }

    public boolean allowsCommand(int command) {
        return commands.allows(command);
    }

    boolean readsAllKeys() {
        return keys.contains(Need.READ, "*");
    }

    boolean allowsEverything() {
        return commands.allowsAll() && keys.isAll() && channels.isAll() && databases == null;
    }

    /// {@return the fields of ACL GETUSER} Databases are among them only if they are restricted, because Redis has no such field.
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("commands", commands.text());
        fields.put("keys", keys.text("~"));
        fields.put("channels", channels.text("&"));
        if (databases != null) {
            fields.put("databases", databases.length == 0 ? "" : databaseRule());
        }
        return fields;
    }

    /// {@return the rules that lead to this selector}
    List<String> rules() {
        // `%R~* %W~*` is the same as `~*`, after which no other pattern could be read back.
        String keyRules = keys.contains(Need.READ_AND_WRITE, "*") ? "~*" : keys.text("~");
        return RuleText.words(
                String.join(
                        " ",
                        keyRules,
                        channels.isAll() ? "" : "resetchannels",
                        channels.text("&"),
                        databaseRule(),
                        commands.text()));
    }

    private String databaseRule() {
        if (databases == null) {
            return "";
        }
        return databases.length == 0
                ? "resetdbs"
                : Arrays.stream(databases)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",", "db=", ""));
    }
}
