// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.context;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.remedy.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Stored connection options. A context has the paths of secrets, and never the secrets.
///
/// @param clusterId empty for a cluster that has none
/// @param options by their names on the command line, with absolute paths; a flag's value is empty
public record Context(String name, String clusterId, Map<String, String> options) {
    public static final String NO_ID = "none";
    public static final List<String> OPTIONS =
            Stream.of(List.of("--server"), Route.SERVER_LOGIN, List.of("--seed"), Route.NODE_LOGIN)
                    .flatMap(List::stream)
                    .filter(option -> !option.equals("--ask-password"))
                    .toList();

    private static final String ID = "--cluster-id";
    private static final String FLAG = "--tls";

    /// Throws `IllegalArgumentException` with the reason.
    public Context {
        options = Map.copyOf(options);
        require(
                clusterId.matches("([0-9a-f]{40})?"),
                "cluster-id must be 40 hexadecimal digits, or none");
        require(
                options.containsKey("--server") || options.containsKey("--seed"),
                "it has neither server nor seed");
        for (var option : options.entrySet()) {
            String key = option.getKey();
            String needed = Route.SERVER_LOGIN.contains(key) ? "--server" : key;
            require(
                    options.containsKey(needed),
                    key.substring(2) + " is for a control plane, and there is no server");
            require(
                    option.getValue()
                            .chars()
                            .noneMatch(c -> Character.isISOControl(c) || c == '\uFFFD'),
                    key.substring(2) + " has a control character, or is not UTF-8");
            require(
                    !Route.ADDRESSES.contains(key)
                            || Stream.of(
                                            option.getValue()
                                                    .split(",", key.equals("--seed") ? -1 : 1))
                                    .allMatch(address ->
                                            address.matches("[\\w.:%\\[\\]-]+")
                                                    && HostPort.parse(address) != null),
                    key.substring(2) + " must be HOST:PORT");
        }
    }

    public static boolean isPath(String option) {
        return option.matches(".*-(file|ca|cert|key)");
    }

    /// Throws `IllegalArgumentException` with a reason that quotes nothing, because somebody may have written a secret there.
    ///
    /// @param lines `setting value`, as in redis.conf
    /// @param absolute makes a path absolute
    static Context parse(String name, List<String> lines, UnaryOperator<String> absolute) {
        var options = new HashMap<String, String>();
        String place = "the first setting";
        for (String line : lines.stream().filter(text -> !text.startsWith("#")).toList()) {
            String[] words = line.split("\\h*=\\h*|:?\\h+", 2);
            String setting = words[0].toLowerCase(Locale.ROOT);
            String option = "--" + setting;
            require(OPTIONS.contains(option) || option.equals(ID), place + " is unknown");
            String value = words.length < 2 ? "" : unquoted(words[1]);
            require(!value.isEmpty(), setting + " has no value");
            require(
                    options.put(option, isPath(option) ? absolute.apply(value) : value) == null,
                    setting + " is there twice");
            place = "the setting after " + setting;
        }
        require(options.getOrDefault(FLAG, "no").matches("(?i)yes|no"), "tls must be yes or no");
        options.computeIfPresent(FLAG, (_, value) -> value.equalsIgnoreCase("yes") ? "" : null);
        options.computeIfPresent("--seed", (_, value) -> value.replaceAll("[\\h,]+", ","));
        String id = Objects.requireNonNullElse(options.remove(ID), "").toLowerCase(Locale.ROOT);
        require(!id.isEmpty(), "cluster-id is missing");
        return new Context(name, id.equals(NO_ID) ? "" : id, options);
    }

    private static String unquoted(String value) {
        String bare = value.matches("\".*\"|'.*'") ? value : value.replaceFirst("\\h+(#.*)?$", "");
        return bare.matches("\".*\"|'.*'") ? bare.substring(1, bare.length() - 1) : bare;
    }

    /// {@return whether both name a cluster by its id, and reach it in the same way}
    boolean differsOnlyInId(Context other) {
        return !clusterId.isEmpty() && !other.clusterId.isEmpty() && options.equals(other.options);
    }

    /// {@return the content of its file}
    public String text() {
        var text =
                new StringBuilder("cluster-id " + (clusterId.isEmpty() ? NO_ID : clusterId) + "\n");
        for (String option : OPTIONS) {
            String value = options.get(option);
            if (value != null) {
                text.append(option.substring(2))
                        .append(' ')
                        .append(
                                option.equals(FLAG)
                                        ? "yes"
                                        : value.matches("[\\w/.,:@-]+") ? value : '"' + value + '"')
                        .append('\n');
            }
        }
        return text.toString();
    }

    /// {@return the error of a command that needs the nodes, if this has only a control plane}
    public CliException lacksSeeds() {
        return CliException.usage(
                "this command needs the address of a node, and the context " + name + " has none",
                setCommand("--seed", "HOST:PORT")
                        + " (add --password-file and --node-tls-ca if the nodes need them)");
    }

    /// {@return the command that stores this context again}
    String setCommand(String... more) {
        return clusterctl("context set", name)
                .with(new Route(options, false).arguments().toArray())
                .with((Object[]) more)
                .text();
    }

    private static void require(boolean valid, String mistake) {
        if (!valid) {
            throw new IllegalArgumentException(mistake);
        }
    }
}
