// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.node.config.SettingTypes.Single;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Types with rules of a single directive.
final class SpecialTypes {
    private static final int HOSTNAME_CHARS_MAX = 256;
    private static final int HZ_MIN = 1;
    private static final int HZ_MAX = 500;

    private static final List<String> TITLE_VARIABLES =
            List.of(
                    "title",
                    "listen-addr",
                    "server-mode",
                    "port",
                    "tls-port",
                    "unixsocket",
                    "config-file");

    private static final List<String> SLOT_METRICS = List.of("cpu", "net", "mem");
    private static final List<String> SHUTDOWN_OPTIONS =
            List.of("default", "save", "nosave", "now", "force", "failover");

    private SpecialTypes() {}

    /// {@return the same name}
    ///
    /// @throws IllegalArgumentException when other nodes could not announce it
    static String hostname(String name) {
        if (name.length() >= HOSTNAME_CHARS_MAX) {
            throw new IllegalArgumentException("Hostnames must be less than 256 characters");
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean allowed =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || c == '-'
                            || c == '.';
            if (!allowed) {
                throw new IllegalArgumentException(
                        "Hostnames may only contain alphanumeric characters, hyphens or dots");
            }
        }
        return name;
    }

    /// {@return the name}
    ///
    /// @throws IllegalArgumentException when other nodes could not announce it
    static String nodename(String name) {
        if (!name.isEmpty() && !NodeAddress.validHumanNodename(name)) {
            throw new IllegalArgumentException(
                    "Announced human node name contained invalid character");
        }
        return name;
    }

    /// {@return the same text}
    ///
    /// @throws IllegalArgumentException when it is neither empty nor `zone/machine`
    static String location(String text) {
        if (!text.isEmpty() && text.indexOf('/') < 0) {
            throw new IllegalArgumentException(
                    "a location is zone/machine, such as eu-1a/host-7; either part may be empty");
        }
        return text;
    }

    static String externalAddress(String text) {
        if (!text.isEmpty() && ExternalAddress.parse(text) == null) {
            throw new IllegalArgumentException(
                    "an external address is host:port, such as db.example.com:30001 or [2001:db8::1]:6379");
        }
        return text;
    }

    /// `strict` or `relaxed`; true for the latter.
    static SettingType<Boolean> relaxed() {
        SettingType<String> words = SettingTypes.oneOf("strict", "relaxed");
        return new Single<>(
                words.allowed(),
                word -> words.parse(List.of(word)).equals("relaxed"),
                relaxed -> relaxed ? "relaxed" : "strict");
    }

    /// `yes`, `no`, or a codec of Valkey 9.2, which means `yes`.
    static SettingType<Boolean> compression() {
        SettingType<Boolean> yesNo = SettingTypes.yesNo();
        return new SettingTypes.Plain<>(
                yesNo.allowed() + ", `lzf`, `lz4`, `zstd`",
                word -> word.matches("(?i)lzf|lz4|zstd") || yesNo.parse(List.of(word)),
                yesNo::format);
    }

    static String version(String text) {
        if (!text.matches("(0|[1-9][0-9]?)(\\.(0|[1-9][0-9]?)){2}")) {
            throw new IllegalArgumentException("the version must be three numbers, like 8.8.0");
        }
        return text;
    }

    static String primaryName(String text) {
        if (!text.matches("[A-Za-z0-9._-]{1,255}")) {
            throw new IllegalArgumentException(
                    "the name must have 1 to 255 letters, digits, dots, hyphens or underscores");
        }
        return text;
    }

    /// For a directive that a node does not obey and that would do harm if it were ignored: every value but one is refused.
    ///
    /// @param refusal why, and what to do instead
    static <T> SettingType<T> only(SettingType<T> type, T harmless, String refusal) {
        return new Single<>(
                "only the default",
                word -> {
                    if (!type.parse(List.of(word)).equals(harmless)) {
                        throw new IllegalArgumentException(refusal);
                    }
                    return harmless;
                },
                type::format) {
            @Override
            public List<FileLine> lines(String name, T value, T defaultValue) {
                return type.lines(name, value, defaultValue);
            }
        };
    }

    /// A name within a directory.
    static SettingType<String> fileName(String directive, String what) {
        return SettingTypes.text(
                "a name, not a path",
                name -> {
                    if (name.indexOf('/') >= 0) {
                        throw new IllegalArgumentException(
                                directive + " can't be a path, just a " + what);
                    }
                    return SettingTypes.requirePath(name);
                });
    }

    static String titleTemplate(String template) {
        int at = 0;
        while (true) {
            int open = template.indexOf('{', at);
            if (open < 0) {
                return template;
            }
            int close = template.indexOf('}', open);
            if (close < 0 || !TITLE_VARIABLES.contains(template.substring(open + 1, close))) {
                throw new IllegalArgumentException(
                        "template format is invalid or contains unknown variables");
            }
            at = close + 1;
        }
    }

    /// `hz`, which Redis keeps within bounds without a word.
    static SettingType<Integer> hertz() {
        return new Single<>(
                HZ_MIN + " to " + HZ_MAX,
                word ->
                        Math.clamp(
                                ConfigNumbers.integer(word, 0, Integer.MAX_VALUE), HZ_MIN, HZ_MAX),
                value -> Integer.toString(value));
    }

    /// Bytes, or a percentage of something else: `512mb`, `5%`.
    static SettingType<String> memoryOrPercent() {
        return new Single<>(
                "bytes, or a percentage up to `100%`",
                SpecialTypes::memoryOrPercent, value -> value);
    }

    private static String memoryOrPercent(String word) {
        if (word.endsWith("%")) {
            String digits = word.substring(0, word.length() - 1);
            if (ConfigNumbers.isInteger(digits) && Long.parseLong(digits) >= 0) {
                if (Long.parseLong(digits) > 100) {
                    throw new IllegalArgumentException(
                            "percentage argument must be less or equal to 100");
                }
                return word;
            }
        }
        long bytes = ConfigNumbers.bytes(word);
        if (bytes < 0) {
            throw new IllegalArgumentException("argument must be a memory or percent value");
        }
        return Long.toString(bytes);
    }

    /// `replicaof`: a host and a port, or `no one`.
    static SettingType<String> primaryAddress() {
        return new SettingType<>() {
            @Override
            public String parse(List<String> words) {
                if (words.size() != 2) {
                    throw new IllegalArgumentException(SettingTypes.WRONG_WORD_COUNT);
                }
                if (words.get(0).equalsIgnoreCase("no") && words.get(1).equalsIgnoreCase("one")) {
                    return "";
                }
                String port = words.get(1);
                if (!ConfigNumbers.isInteger(port)
                        || Long.parseLong(port) < 0
                        || Long.parseLong(port) > 65535) {
                    throw new IllegalArgumentException("Invalid master port");
                }
                return words.get(0) + " " + port;
            }

            @Override
            public String allowed() {
                return "host and port, or `no one`";
            }

            @Override
            public String format(String value) {
                return value;
            }

            @Override
            public boolean splitsWords() {
                return true;
            }

            @Override
            public List<FileLine> lines(String name, String value, String defaultValue) {
                if (value.isEmpty()) {
                    return List.of();
                }
                int port = value.lastIndexOf(' ');
                String host = value.substring(0, port);
                // REPLICAOF takes any text for a host, even one that would be several lines here.
                String word = SettingTypes.inLine(host);
                return List.of(new FileLine(name + " " + word + value.substring(port), true));
            }
        };
    }

    /// `oom-score-adj-values`: three integers.
    static SettingType<List<Integer>> oomScores() {
        return new SettingType<>() {
            @Override
            public List<Integer> parse(List<String> words) {
                if (words.size() != 3) {
                    throw new IllegalArgumentException(SettingTypes.WRONG_WORD_COUNT);
                }
                return words.stream().map(SpecialTypes::oomScore).toList();
            }

            @Override
            public String allowed() {
                return "three integers from -2000 to 2000";
            }

            @Override
            public String format(List<Integer> value) {
                return value.get(0) + " " + value.get(1) + " " + value.get(2);
            }

            @Override
            public boolean splitsWords() {
                return true;
            }
        };
    }

    private static int oomScore(String word) {
        boolean valid =
                ConfigNumbers.isInteger(word) && Math.abs(Long.parseLong(word) / 2000.0) <= 1;
        if (!valid) {
            throw new IllegalArgumentException(
                    "Invalid oom-score-adj-values, elements must be between -2000 and 2000.");
        }
        return Integer.parseInt(word);
    }

    /// `latency-tracking-info-percentiles`: any number of percentages, kept as they were written.
    static SettingType<List<Double>> percentiles() {
        return new SettingType<>() {
            @Override
            public List<Double> parse(List<String> words) {
                return words.equals(List.of(""))
                        ? List.of()
                        : words.stream().map(SpecialTypes::percentile).toList();
            }

            @Override
            public String allowed() {
                return "numbers from 0 to 100";
            }

            @Override
            public String format(List<Double> value) {
                var text = new StringBuilder();
                for (double percentile : value) {
                    text.append(text.isEmpty() ? "" : " ").append(percentileText(percentile));
                }
                return text.toString();
            }

            @Override
            public boolean splitsWords() {
                return true;
            }

            @Override
            public List<FileLine> lines(
                    String name, List<Double> value, List<Double> defaultValue) {
                String text = value.isEmpty() ? "\"\"" : format(value);
                return List.of(new FileLine(name + " " + text, !value.equals(defaultValue)));
            }
        };
    }

    private static double percentile(String word) {
        double value;
        try {
            value = Double.parseDouble(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "Invalid latency-tracking-info-percentiles parameters", e);
        }
        if (!(value >= 0 && value <= 100)) {
            throw new IllegalArgumentException(
                    "latency-tracking-info-percentiles parameters should sit between [0.0,100.0]");
        }
        return value;
    }

    /// {@return the number without a fraction that says nothing: `50`, `99.9`}
    public static String percentileText(double value) {
        String text = Double.toString(value).toLowerCase(Locale.ROOT);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    /// The words of SHUTDOWN; `default`, which stands for none, may be there too.
    static SettingType<List<String>> shutdownOptions() {
        return new SettingType<>() {
            @Override
            public List<String> parse(List<String> words) {
                List<String> options =
                        words.stream()
                                .flatMap(word -> Stream.of(word.split(" ", -1)))
                                .map(word -> word.toLowerCase(Locale.ROOT))
                                .toList();
                if (options.isEmpty() || !SHUTDOWN_OPTIONS.containsAll(options)) {
                    throw new IllegalArgumentException(
                            "argument(s) must be one of the following: "
                                    + String.join(", ", SHUTDOWN_OPTIONS));
                }
                if (options.contains("save") && options.contains("nosave")) {
                    throw new IllegalArgumentException(
                            "shutdown options SAVE and NOSAVE can't be used simultaneously");
                }
                return SHUTDOWN_OPTIONS.stream()
                        .filter(option -> !option.equals("default") && options.contains(option))
                        .toList();
            }

            @Override
            public String allowed() {
                return "any of `" + String.join("`, `", SHUTDOWN_OPTIONS) + "`";
            }

            @Override
            public String format(List<String> value) {
                return value.isEmpty() ? "default" : String.join(" ", value);
            }

            @Override
            public boolean splitsWords() {
                return true;
            }
        };
    }

    /// `cluster-slot-stats-enabled`: some of `cpu`, `net` and `mem`, in this order.
    static SettingType<List<String>> slotMetrics() {
        return new SettingType<>() {
            @Override
            public List<String> parse(List<String> words) {
                List<String> given =
                        words.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
                if (given.isEmpty()
                        || !given.stream()
                                .allMatch(word ->
                                        word.matches("no|yes") || SLOT_METRICS.contains(word))) {
                    throw new IllegalArgumentException(
                            "argument(s) must be one of the following: no, yes, "
                                    + String.join(", ", SLOT_METRICS));
                }
                return SLOT_METRICS.stream()
                        .filter(metric -> given.contains(metric) || given.contains("yes"))
                        .toList();
            }

            @Override
            public String allowed() {
                return "`no`, `yes`, or some of `cpu`, `net`, `mem`";
            }

            @Override
            public String format(List<String> value) {
                return value.isEmpty()
                        ? "no"
                        : value.equals(SLOT_METRICS) ? "yes" : String.join(" ", value);
            }

            @Override
            public boolean splitsWords() {
                return true;
            }
        };
    }
}
