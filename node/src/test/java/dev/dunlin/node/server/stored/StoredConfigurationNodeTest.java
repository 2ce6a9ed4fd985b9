// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.stored;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredConfigurationNodeTest {
    private static final ConfigItem POLICY =
            new ConfigItem(ConfigItem.Kind.SETTING, "maxmemory-policy");
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem LIBRARY = new ConfigItem(ConfigItem.Kind.LIBRARY, "billing");
    private static final String CODE =
            "#!lua name=billing\nredis.register_function('answer', function() return 42 end)";
    private static final StoredConfiguration FIRST =
            StoredConfiguration.EMPTY.next(
                    Map.of(POLICY, "allkeys-lru", APP, "on >secret ~* +@all", LIBRARY, CODE),
                    List.of());

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private Node start(String name, String... directives) throws Exception {
        return nodes.keep(
                TestNodes.clustered(
                        Files.createDirectories(dir.resolve(name)), (Object[]) directives));
    }

    private Node startPrimary(String... directives) throws Exception {
        return nodes.keep(TestNodes.withAllSlots(dir.resolve("a"), (Object[]) directives));
    }

    private static String apply(Node node, StoredConfiguration stored) {
        return ask(node, "STOREDCONFIG", "APPLY", stored.text());
    }

    private static void assertHasFirst(Node node) {
        Await.until(
                "the function exists", () -> ask(node, "FCALL", "answer", "1", "k").equals(":42"));
        assertThat(ask(node, "AUTH", "app", "secret")).isEqualTo("+OK");
        assertThat(info(node, "maxmemory_policy")).isEqualTo("allkeys-lru");
    }

    @Test
    void givenAStoredAppendfsync_whenInfoIsRead_thenItShowsWhereEachValueComesFrom()
            throws Exception {
        Node node = startPrimary("appendfsync", "no");
        var appendfsync = new ConfigItem(ConfigItem.Kind.SETTING, "appendfsync");
        apply(node, StoredConfiguration.EMPTY.next(Map.of(appendfsync, "ALWAYS"), List.of()));
        ask(node, "CONFIG", "SET", "appendfsync", "everysec");

        assertThat(info(node, "directive_appendfsync"))
                .isEqualTo("now=everysec,own=no,stored=always,version=1,given=1");
        assertThat(info(node, "directive_appendonly")).isEqualTo("now=no,own=no");
        assertThat(info(node, "directive_cluster_voters")).isEqualTo("now=primaries,own=");
    }

    @Test
    void
            givenNoPersistence_whenTheNodeRestarts_thenItHasItsSettingsUsersAndLibrariesAndARemovalRestoresItsOwn()
                    throws Exception {
        String[] own = {"save", "", "maxmemory-policy", "volatile-ttl"};
        Node first = startPrimary(own);
        assertThat(apply(first, FIRST)).isEqualTo("+OK");
        assertThat(ask(first, "FCALL", "answer", "1", "k")).isEqualTo(":42");
        first.close();

        Node again = startPrimary(own);
        assertHasFirst(again);
        assertThat(info(again, "stored_configuration_version")).isEqualTo("1");

        assertThat(apply(again, FIRST.revertedTo(StoredConfiguration.EMPTY))).isEqualTo("+OK");
        assertThat(info(again, "maxmemory_policy")).isEqualTo("volatile-ttl");
        assertThat(ask(again, "ACL", "USERS")).isEqualTo("[$default]");
        assertThat(ask(again, "FUNCTION", "LIST")).isEqualTo("[]");
    }

    @Test
    void
            givenLibrariesThatWereSetAndDeleted_whenTheAppendOnlyFileIsReplayed_thenKeysAndLibrariesAreThere()
                    throws Exception {
        Node first = startPrimary("appendonly", "yes");
        var second = FIRST.next(Map.of(), List.of(LIBRARY));
        for (var version : List.of(FIRST, second, second.revertedTo(FIRST))) {
            assertThat(apply(first, version)).isEqualTo("+OK");
            ask(first, "INCR", "k");
        }
        first.close();
        Files.delete(dir.resolve("a/nodes.conf.stored"));
        Files.delete(dir.resolve("a/nodes.conf.stored.copy"));

        Node again = startPrimary("appendonly", "yes");

        assertThat(ask(again, "GET", "k")).isEqualTo("$3");
        assertThat(ask(again, "FCALL", "answer", "1", "k")).isEqualTo(":42");
    }

    @Test
    void
            givenOnlyTheReplicaHasAVersion_whenItIsPromoted_thenItWritesTheLibraryAndReportsAPlannedFailover()
                    throws Exception {
        Node primary = startPrimary();
        Node replica = start("b");
        TestNodes.meet(List.of(primary, replica));
        String primaryId = TestNodes.id(primary);
        ask(replica, "CLUSTER", "REPLICATE", primaryId);
        Await.until(
                "it is in sync",
                () ->
                        TestNodes.isSynced(replica)
                                && ask(primary, "CLUSTER", "REPLICAS", primaryId)
                                        .contains("slave"));
        assertThat(apply(replica, FIRST)).isEqualTo("+OK");
        assertThat(ask(replica, "FUNCTION", "LIST")).isEqualTo("[]");

        ask(replica, "CLUSTER", "FAILOVER");

        assertHasFirst(replica);
        Await.until("it is replicated", () -> ask(primary, "FUNCTION", "LIST").contains("billing"));
        assertThat(info(replica, "promotion_cause")).isEqualTo("planned");
        assertThat(info(replica, "promotion_replaced")).isEqualTo(primaryId);
    }

    @Test
    void givenAnInvalidItem_whenApplied_thenNothingChangesAndNoPasswordIsQuoted() throws Exception {
        Node node = startPrimary();
        ask(node, "FUNCTION", "LOAD", CODE.replace("billing", "other"));
        Map<Map<ConfigItem, String>, String> refusals =
                Map.of(
                        Map.of(new ConfigItem(ConfigItem.Kind.SETTING, "hz"), "fast"),
                                "setting hz: argument couldn't be parsed",
                        Map.of(new ConfigItem(ConfigItem.Kind.SETTING, "databases"), "2"),
                                "only when a node starts",
                        Map.of(new ConfigItem(ConfigItem.Kind.SETTING, "requirepass"), "hunter2"),
                                "passwords are not stored",
                        Map.of(new ConfigItem(ConfigItem.Kind.USER, "default"), "off"),
                                "each node's own files",
                        Map.of(APP, "on +nosuch"), "user app: ",
                        Map.of(APP, "on #hunter2"), "for a password",
                        Map.of(LIBRARY, "#!lua name=billing\nnonsense("),
                                "Error compiling function",
                        Map.of(LIBRARY, CODE), "Function answer already exists");

        refusals.forEach((items, reason) ->
                assertThat(
                                apply(
                                        node,
                                        StoredConfiguration.EMPTY
                                                .next(Map.of(POLICY, "allkeys-lru"), List.of())
                                                .next(items, List.of())))
                        .startsWith("-ERR")
                        .contains(reason)
                        .doesNotContain("hunter2"));

        assertThat(info(node, "maxmemory_policy")).isEqualTo("noeviction");
        assertThat(info(node, "stored_configuration_version")).isEqualTo("0");
    }

    @Test
    void givenAVersion_whenAnotherOfTheSameNumberArrives_thenOnlyForceReplacesIt()
            throws Exception {
        Node node = startPrimary();
        var other = StoredConfiguration.EMPTY.next(Map.of(POLICY, "allkeys-lfu"), List.of());
        apply(node, FIRST);

        assertThat(apply(node, FIRST)).isEqualTo("+OK");
        assertThat(apply(node, other)).contains("already has another stored configuration");
        assertThat(ask(node, "STOREDCONFIG", "APPLY", other.text(), "FORCE")).isEqualTo("+OK");
        assertThat(ask(node, "ACL", "USERS")).isEqualTo("[$default]");
    }

    @Test
    void givenAnAclFile_whenItIsLoadedAndSaved_thenStoredUsersStayAndAreNotWrittenToIt()
            throws Exception {
        Path aclFile = Files.writeString(dir.resolve("users.acl"), "user app on >own ~* +@all\n");
        Node node = startPrimary("aclfile", aclFile.toString());
        var stored =
                FIRST.next(
                        Map.of(new ConfigItem(ConfigItem.Kind.USER, "reports"), "on nopass"),
                        List.of());
        apply(node, stored);

        assertThat(ask(node, "ACL", "SAVE")).isEqualTo("+OK");
        assertThat(ask(node, "ACL", "LOAD")).isEqualTo("+OK");
        assertHasFirst(node);

        apply(node, stored.revertedTo(StoredConfiguration.EMPTY));
        assertThat(ask(node, "ACL", "USERS")).isEqualTo("[$app $default]");
        assertThat(ask(node, "AUTH", "app", "own")).isEqualTo("+OK");
    }

    @Test
    void givenAUserInTheAclFile_whenItIsDeleted_thenNeitherALoadNorARestartBringsItBack()
            throws Exception {
        Path aclFile = Files.writeString(dir.resolve("users.acl"), "");
        Node node = startPrimary("aclfile", aclFile.toString());
        ask(node, "ACL", "SETUSER", "app", "on", "nopass");
        ask(node, "ACL", "SAVE");
        var deleted = FIRST.next(Map.of(), List.of(APP));
        assertThat(apply(node, deleted)).isEqualTo("+OK");

        assertThat(ask(node, "ACL", "LOAD")).isEqualTo("+OK");
        assertThat(ask(node, "ACL", "USERS")).isEqualTo("[$default]");
        node.close();
        Node again = startPrimary("aclfile", aclFile.toString());
        assertThat(ask(again, "ACL", "USERS")).isEqualTo("[$default]");

        assertThat(apply(again, deleted.revertedTo(StoredConfiguration.EMPTY))).isEqualTo("+OK");
        assertThat(ask(again, "AUTH", "app", "any")).isEqualTo("+OK");
    }

    @Test
    void givenAVersion_whenItsValuesAreChecked_thenTheyAreAsTheNodeWouldShowThem()
            throws Exception {
        Node node = startPrimary("maxmemory-policy", "volatile-ttl");
        apply(node, FIRST);
        var next =
                FIRST.next(
                        Map.of(
                                new ConfigItem(ConfigItem.Kind.SETTING, "maxmemory"),
                                "1gb",
                                APP,
                                "nopass on allkeys"),
                        List.of(POLICY));

        assertThat(ask(node, "STOREDCONFIG", "CHECK", next.text(), "VALUES"))
                .contains(
                        "$setting maxmemory $1073741824",
                        "$setting maxmemory-policy $volatile-ttl",
                        "$user app $on nopass sanitize-payload ~* resetchannels -@all");
        assertHasFirst(node);
    }

    @Test
    void givenACutFile_whenTheNodeStarts_thenItRefusesAndNamesTheFile() throws Exception {
        Files.createDirectories(dir.resolve("a"));
        Files.writeString(dir.resolve("a/nodes.conf.stored"), FIRST.text().replace("end\n", ""));

        assertThatThrownBy(() -> start("a"))
                .hasMessageContainingAll("nodes.conf.stored", "its end is missing", "config sync");
    }

    @Test
    void
            givenAStoredBusSecret_whenTheNodeRestarts_thenItUsesItAndShowsItOnlyToThoseWhoMayReadThePassword()
                    throws Exception {
        String file = "bus-0123456789ab.secret";
        String secret = "planted-secret-of-the-bus";
        Node node = start("a", "slowlog-log-slower-than", "0");
        assertThat(ask(node, "STOREDCONFIG", "SETSECRET", "../" + file, secret)).startsWith("-ERR");
        assertThat(ask(node, "STOREDCONFIG", "SETSECRET", file, "short")).startsWith("-ERR");
        assertThat(ask(node, "STOREDCONFIG", "SETSECRET", file, secret)).isEqualTo("+OK");
        assertThat(
                        apply(
                                node,
                                StoredConfiguration.EMPTY.next(
                                        Map.of(StoredBusSecret.ITEM, file), List.of())))
                .isEqualTo("+OK");
        for (String command :
                List.of("SLOWLOG GET 100", "STOREDCONFIG GET", "CONFIG GET *", "INFO everything")) {
            assertThat(ask(node, command.split(" ", -1))).doesNotContain(secret);
        }
        node.close();

        node = start("a");
        assertThat(info(node, "bus_protection")).isEqualTo("stored_secret");
        assertThat(ask(node, "STOREDCONFIG", "GETSECRET", file)).contains(secret);
        ask(node, "ACL", "SETUSER", "default", "-config|get");
        assertThat(ask(node, "STOREDCONFIG", "GETSECRET", file)).startsWith("-NOPERM");
    }

    @Test
    void
            givenAStoredUserWithAPassword_whenTheBusHasNoSecret_thenItHasOnlyLoopbackPeersUntilOthersAreAllowed()
                    throws Exception {
        Node node = start("a", "protected-mode", "no");
        assertThat(info(node, "bus_protection")).isEqualTo("none");
        apply(node, FIRST);

        assertThat(info(node, "bus_protection")).isEqualTo("loopback");
        assertThat(ask(node, "CLUSTER", "MEET", "no-address", "6379"))
                .contains("Invalid node address");
        assertThat(ask(node, "CLUSTER", "ALLOW-REMOTE")).isEqualTo("+OK");
        assertThat(info(node, "bus_protection")).isEqualTo("none");
    }
}
