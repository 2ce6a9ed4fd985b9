// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.text.PlainText;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.store.NodesConf;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.formats.codec.ConfigWords;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.fuzz.FuzzTarget;
import dev.dunlin.node.fuzz.Samples;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.server.Families;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// An input is a redis.conf, an ACL file, a nodes.conf or a stored configuration. What is accepted is written as a
/// node writes it, and must then give the same values.
///
/// All of that happens in memory, and no setting takes effect. A text with `include` is not read as a redis.conf.
public final class ConfigTarget implements FuzzTarget {
    private final Catalog catalog = new CommandTable(Families.all()).catalog();

    @Override
    public List<byte[]> samples() throws IOException {
        List<String> texts = new ArrayList<>();
        var defaults = new Settings();
        // A wrong line ends the reading, so short files get further.
        Directives.all().stream()
                .map(setting ->
                        setting.name() + " " + ConfigWords.quote(defaults.text(setting)) + "\n")
                .gather(Gatherers.windowFixed(3))
                .forEach(lines -> texts.add(String.join("", lines)));
        texts.add(Samples.read("golden/config/redis-8.8.conf"));
        texts.add(
                "# comment\nreplicaof localhost 1\nsave 1 2\nsave 3 4\nmaxmemory 1gb\nrename-command keys ''\n");
        texts.add("loadmodule redisbloom.so ERROR_RATE 0.1\nnotify-keyspace-events KEA\n");
        texts.add(
                "user a on >secret ~k* %R~r &c +@all -config|set (+get ~x)\nuser default off nopass +select|0\n");
        List<byte[]> all = new ArrayList<>(Samples.ofRelease("nodes.conf(.stored)?"));
        texts.forEach(text -> all.add(Samples.bytes(text)));
        all.add("\uFEFFport 1\r\n".getBytes(UTF_8));
        return all;
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        String text;
        try {
            text = PlainText.raw(input);
        } catch (IOException _) {
            // It is no redis.conf and no ACL file, but the other readers get any bytes.
            text = "";
        }
        return List.of(
                        !text.isEmpty() && redisConf(text),
                        aclFile(text),
                        nodesConf(new String(input, UTF_8)),
                        stored(Samples.text(input)))
                .contains(true);
    }

    private boolean redisConf(String text) throws ConfigException, IOException {
        if (includes(text)) {
            return false;
        }
        Settings settings;
        List<List<String>> users;
        try {
            settings = read(text);
            users = declaredUsers(settings);
        } catch (ConfigException | IOException _) {
            return false;
        }
        String rewritten =
                PlainText.raw(Samples.bytes(ConfigRewrite.text(text, settings, users, Set.of())));
        assertThat(includes(rewritten)).as("a value has become an include").isFalse();
        Settings again = read(rewritten);
        for (Setting<?> setting : Directives.all()) {
            // CONFIG REWRITE makes `dir` absolute.
            if (!again.get(setting).equals(settings.get(setting))
                    && !setting.equals(Directives.DIR)) {
                assertThat(again.text(setting))
                        .as(setting.name())
                        .isEqualTo(settings.text(setting));
            }
        }
        checkSame(declaredUsers(again), users);
        return true;
    }

    private static boolean includes(String text) {
        return Stream.of(text.split("\n", -1))
                .flatMap(line ->
                        ConfigWords.splitBytes(line.strip()).orElse(List.of()).stream().limit(1))
                .anyMatch("include"::equalsIgnoreCase);
    }

    private static Settings read(String text) throws ConfigException {
        var settings = new Settings();
        var reader = new ConfigFile(settings);
        reader.load(text, "");
        reader.check();
        return settings;
    }

    private List<List<String>> declaredUsers(Settings settings) throws IOException {
        if (settings.users().isEmpty() || !settings.get(AccessDirectives.ACL_FILE).isEmpty()) {
            return List.of();
        }
        UserSources sources = sources(settings);
        sources.load();
        return sources.declarations();
    }

    private UserSources sources(Settings settings) {
        return new UserSources(new Users(catalog, () -> false, HeapAccount.ofNode()), settings);
    }

    private boolean aclFile(String text) throws IOException {
        if (!text.contains("user")) {
            return false;
        }
        UserSources sources = sources(new Settings());
        try {
            sources.load(text);
        } catch (IOException _) {
            return false;
        }
        List<List<String>> users = sources.declarations();
        sources.load(
                PlainText.raw(
                        Samples.bytes(
                                users.stream().map(User::line).collect(Collectors.joining("\n")))));
        checkSame(sources.declarations(), users);
        return true;
    }

    /// The user `default` gets the flag `sanitize-payload` when it is first declared.
    private static void checkSame(List<List<String>> read, List<List<String>> written) {
        String flag = ", sanitize-payload";
        assertThat(read.toString().replace(flag, ""))
                .isEqualTo(written.toString().replace(flag, ""));
    }

    private static boolean nodesConf(String text) throws NodesConfException {
        PersistedState state;
        try {
            state = NodesConf.read(text, false);
        } catch (NodesConfException e) {
            assertThat(e).hasMessageMatching("(?s)(line \\d+: |no line has ).+");
            return false;
        }
        assertThat(NodesConf.read(NodesConf.write(state, false), false)).isEqualTo(state);
        return true;
    }

    private static boolean stored(String text) {
        StoredConfiguration stored;
        try {
            stored = StoredConfiguration.parse(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
        assertThat(StoredConfiguration.parse(stored.text())).isEqualTo(stored);
        return true;
    }
}
