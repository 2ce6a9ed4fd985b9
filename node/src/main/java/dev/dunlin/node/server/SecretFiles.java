// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.text.PlainText;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.loop.NodeLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the files with passwords and users at the start, and again twice a second, so that they can be renewed without a restart. A file that
/// has become unusable changes nothing, and the log says so once. The valid lines of `requirepass-file` and `aclfile` count even then.
///
/// Thread: owned by the node's loop; after the start, files are read in the background.
final class SecretFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SecretFiles.class);
    private static final long EVERY_MS = 500;

    @FunctionalInterface
    private interface Use {
        void take(String text) throws IOException;
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Executor background;

    /// The passwords of `requirepass-file` that are in use.
    private List<String> required = List.of();

    SecretFiles(NodeLoop loop, Settings settings, Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.background = background;
    }

    /// Must be called before the node serves.
    ///
    /// @throws IOException when the users or a password cannot be read; the node must not start without them
    void start(UserSources users) throws IOException {
        List<SecretFile> files = new ArrayList<>();
        open(AccessDirectives.REQUIRE_PASS_FILE, text -> requirePass(users, text))
                .ifPresent(files::add);
        open(
                        AccessDirectives.MASTER_AUTH_FILE,
                        text ->
                                masterAuth(
                                        passwords(
                                                        AccessDirectives.MASTER_AUTH_FILE,
                                                        TextFiles.passwords(text))
                                                .getFirst()))
                .ifPresent(files::add);
        open(AccessDirectives.ACL_FILE, users::reload)
                .filter(_ -> settings.get(AccessDirectives.ACL_FILE_AUTO_RELOAD))
                .ifPresent(files::add);
        if (!users.hasFile()) {
            users.load();
        }
        files.forEach(SecretFile::readLater);
    }

    private Optional<SecretFile> open(Setting<String> directive, Use use) throws IOException {
        if (settings.get(directive).isEmpty()) {
            return Optional.empty();
        }
        try {
            Path path = settings.path(directive);
            String text = TextFiles.readEdited(path);
            use.take(text);
            return Optional.of(new SecretFile(path, use, text));
        } catch (IOException e) {
            throw new IOException(directive.name() + ": " + e.getMessage(), e);
        }
    }

    private void requirePass(UserSources users, String text) throws IOException {
        SecretLines lines = TextFiles.passwords(text);
        List<String> valid = lines.valid(required);
        // An empty list would mean that no password is needed.
        if (!valid.isEmpty()) {
            required = valid;
            users.filePasswords(valid);
        }
        var _ = passwords(AccessDirectives.REQUIRE_PASS_FILE, lines);
    }

    private static List<String> passwords(Setting<String> directive, SecretLines file)
            throws IOException {
        List<String> lines = file.all();
        file.warning().ifPresent(warning -> LOG.warn("{}: {}", directive.name(), warning));
        if (!PlainText.invisibleIn(String.join(" ", lines)).isEmpty()) {
            LOG.warn(
                    "a password in {} contains an invisible character, such as a non-breaking space, which clients must send too",
                    directive.name());
        }
        return lines;
    }

    private void masterAuth(String password) throws IOException {
        try {
            settings.change(
                    List.of(
                            new Settings.Change(
                                    Directives.MASTER_AUTH,
                                    Directives.MASTER_AUTH.name(),
                                    password)));
        } catch (Settings.RefusedException e) {
            throw new IOException(e.reason(), e);
        }
    }

    private final class SecretFile {
        private final Path path;
        private final Use use;

        // What was read last, and what was last tried.
        private String read;
        private String tried;

        private String problem = "";

        SecretFile(Path path, Use use, String text) {
            this.path = path;
            this.use = use;
            this.read = text;
            this.tried = text;
        }

        void readLater() {
            loop.submitAfter(EVERY_MS, () -> background.execute(this::read));
        }

        /// In the background.
        private void read() {
            try {
                String text = TextFiles.readEdited(path);
                loop.offer(() -> take(text));
            } catch (IOException e) {
                loop.offer(() -> failed(String.valueOf(e.getMessage())));
            }
            loop.offer(this::readLater);
        }

        /// A text counts when it was read twice and is not empty: an ACL file that is half written could leave `default` open.
        private void take(String text) {
            boolean steady = text.equals(read);
            read = text;
            if (!steady || text.equals(tried)) {
                return;
            }
            tried = text;
            if (text.isEmpty()) {
                failed("the file is empty");
                return;
            }
            try {
                use.take(text);
                problem = "";
                LOG.info("secret file reloaded file={}", path);
            } catch (IOException e) {
                failed(String.valueOf(e.getMessage()));
            }
        }

        private void failed(String reason) {
            if (!problem.equals(reason)) {
                problem = reason;
                LOG.warn(
                        "cannot reload a secret file completely file={} reason=\"{}\"",
                        path,
                        reason);
            }
        }
    }
}
