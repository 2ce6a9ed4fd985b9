// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.restart;

import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.network.LinkSecurity;
import dev.dunlin.node.network.Network;
import java.io.IOException;
import java.util.List;

/// What the node would have if it started now, read from its files.
///
/// Thread: read in the background, then used on the node's loop.
///
/// @param users without those of the stored configuration
record NextStart(Settings settings, Users users, LinkSecurity security) {
    /// The messages about a wrong line quote it, and it may have a password.
    private static final String SEE_TOOL = "; dunlin-node check-config shows why";

    /// Throws [IOException] or [IllegalArgumentException] with the reason why the node would not start.
    static NextStart read(Settings.Origin origin, Catalog commands, Network network)
            throws IOException {
        Settings settings;
        try {
            settings = origin.read();
        } catch (ConfigException e) {
            throw new IOException("its configuration file cannot be used" + SEE_TOOL, e);
        }
        NetworkDirectives.offerStandaloneDatabases(settings);
        passwords(settings, AccessDirectives.MASTER_AUTH_FILE).stream()
                .findFirst()
                .ifPresent(password -> settings.set(Directives.MASTER_AUTH, password));
        var users =
                new Users(
                        commands,
                        () ->
                                settings.get(AccessDirectives.ACL_PUBSUB_DEFAULT)
                                        .equals("allchannels"),
                        HeapAccount.ofNode());
        var sources = new UserSources(users, settings);
        sources.filePasswords(passwords(settings, AccessDirectives.REQUIRE_PASS_FILE));
        try {
            sources.load();
        } catch (IOException e) {
            throw new IOException("its users cannot be loaded" + SEE_TOOL, e);
        }
        return new NextStart(settings, users, new LinkSecurity(network, settings));
    }

    private static List<String> passwords(Settings settings, Setting<String> file)
            throws IOException {
        try {
            return settings.get(file).isEmpty()
                    ? List.of()
                    : TextFiles.passwords(TextFiles.readEdited(settings.path(file))).all();
        } catch (IOException e) {
            throw new IOException(file.name() + ": " + e.getMessage(), e);
        }
    }
}
