// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives [Users] what the configuration says: `user` lines or `aclfile`, and `requirepass` or `requirepass-file`.
///
/// In Redis an ACL file makes `requirepass` void, which leaves a server open if the file does not mention `default`. Here `requirepass`
/// holds whenever `default` would otherwise need no password.
///
/// Thread: owned by the node's loop.
public final class UserSources {
    private static final Logger LOG = LoggerFactory.getLogger(UserSources.class);

    private static final Declarations.Findings STRICT =
            new Declarations.Findings() {
                @Override
                public void error(IOException problem) throws IOException {
                    throw problem;
                }

                @Override
                public void warning(String text) {
                    LOG.warn("{}", text);
                }
            };

    private final Users users;
    private final Settings settings;

    /// Those of `requirepass-file`.
    private List<String> filePasswords = List.of();

    /// What the node's own files declare. It is kept for users that the stored configuration replaces.
    private final Map<String, Rights> own = new HashMap<>();

    /// The users of the stored configuration.
    private final Map<String, Rights> stored = new HashMap<>();

    /// The users that the stored configuration has deleted. The node's own files do not bring them back.
    private final Set<String> deleted = new HashSet<>();

    /// Whether the ACL file that was last loaded whole has a line for `default`.
    private boolean fileNamesDefault;

    public UserSources(Users users, Settings settings) {
        this.users = users;
        this.settings = settings;
        settings.onChange(() -> users.defaultPasswords(passwords()), Directives.REQUIRE_PASS);
    }

    public boolean hasFile() {
        return !settings.get(AccessDirectives.ACL_FILE).isEmpty();
    }

    /// Replaces all users by those of the ACL file, or of the configuration if there is none.
    ///
    /// @throws IOException saying what is wrong; nothing has changed then
    public void load() throws IOException {
        if (hasFile()) {
            load(TextFiles.readEdited(settings.path(AccessDirectives.ACL_FILE)));
        } else {
            replace(Declarations.ofConfiguration(settings.users(), users, STRICT));
        }
    }

    /// Same as [#load()], with the text of the ACL file.
    public void load(String text) throws IOException {
        replaceByFile(declaredIn(text));
    }

    private Map<String, Rights> declaredIn(String text) throws IOException {
        return Declarations.ofFile(settings.get(AccessDirectives.ACL_FILE), text, users, STRICT);
    }

    private void replaceByFile(Map<String, Rights> declared) {
        fileNamesDefault = declared.containsKey(User.DEFAULT);
        replace(declared);
    }

    /// Same, for a file that has changed while the node runs. Its valid lines count even if this throws, so that a mistake keeps no removed user.
    public void reload(String text) throws IOException {
        try {
            Map<String, Rights> declared = declaredIn(text);
            if (fileNamesDefault && !declared.containsKey(User.DEFAULT)) {
                throw new IOException(
                        "no line names the user default any more, so it stays as it is; restore its line, because ACL LOAD or a restart would give it all rights");
            }
            replaceByFile(declared);
        } catch (IOException e) {
            replace(Declarations.salvage(text, users, toDeclare()));
            throw e;
        }
    }

    /// Reports what is wrong with each user that [#load()] would read, and changes nothing.
    ///
    /// @throws IOException when the ACL file cannot be read, or has a line that declares no user
    public void check(Consumer<String> errors, Consumer<String> warnings) throws IOException {
        var findings =
                new Declarations.Findings() {
                    @Override
                    public void error(IOException problem) {
                        errors.accept(String.valueOf(problem.getMessage()));
                    }

                    @Override
                    public void warning(String text) {
                        warnings.accept(text);
                    }
                };
        if (hasFile()) {
            String text = TextFiles.readEdited(settings.path(AccessDirectives.ACL_FILE));
            warnOfUnusedPassword(
                    Declarations.ofFile(
                            settings.get(AccessDirectives.ACL_FILE), text, users, findings),
                    findings);
        } else {
            warnOfUnusedPassword(
                    Declarations.ofConfiguration(settings.users(), users, findings), findings);
        }
    }

    /// CONFIG REWRITE and ACL SAVE declare `default` with its password of that time, which then wins, as in Redis.
    private void warnOfUnusedPassword(
            Map<String, Rights> declared, Declarations.Findings findings) {
        Rights ofDefault = declared.get(User.DEFAULT);
        if (ofDefault != null
                && ofDefault.isEnabled()
                && settings.get(AccessDirectives.REQUIRE_PASS_FILE).isEmpty()
                && !passwords().stream().allMatch(ofDefault::accepts)) {
            findings.warning(
                    "requirepass has no effect, because the line 'user default' in "
                            + (hasFile() ? "the ACL file" : "the configuration")
                            + " has another password; to use requirepass, replace the password in that line by nopass");
        }
    }

    private void replace(Map<String, Rights> declared) {
        warnOfUnusedPassword(declared, STRICT);
        Rights ofDefault = declared.getOrDefault(User.DEFAULT, users.everything());
        boolean keepsItsOwn = ofDefault.needsPassword() && filePasswords.isEmpty();
        declared.put(User.DEFAULT, keepsItsOwn ? ofDefault : ofDefault.withPasswords(passwords()));
        own.clear();
        own.putAll(declared);
        for (String name : deleted) {
            if (declared.remove(name) != null) {
                LOG.warn(
                        "declared user is ignored, because it was deleted in the cluster name={}",
                        name);
            }
        }
        declared.putAll(stored);
        users.replace(declared);
    }

    /// Throws if the node has an ACL file, and that could not hold a user with this name and these rules.
    public void checkSavable(String name, List<String> rules) throws RuleException {
        if (hasFile()) {
            if (name.isEmpty()) {
                throw new RuleException("Usernames can't be empty");
            }
            RuleText.requireSavable(rules);
        }
    }

    /// Throws unless a user of the stored configuration may have this name and these rules.
    ///
    /// @return the rules as ACL LIST would show them
    public String checkStored(String name, String rules) throws RuleException {
        List<String> words = RuleText.words(rules);
        RuleText.requireSavable(words);
        return String.join(" ", users.declare(name, words).rules());
    }

    /// {@return the rules that the node's own files declare for a user}
    public Optional<String> ownRules(String name) {
        return Optional.ofNullable(own.get(name)).map(rights -> String.join(" ", rights.rules()));
    }

    public boolean isStored(String name) {
        return stored.containsKey(name);
    }

    /// Sets a user of the stored configuration. It takes the place of one that the node's own files declare, also after they are reloaded.
    public void store(String name, String rules) throws RuleException {
        Rights rights = users.declare(name, RuleText.words(rules));
        deleted.remove(name);
        stored.put(name, rights);
        users.replace(name, rights);
    }

    /// Deletes a user, whatever the node's own files declare now or later.
    public void delete(String name) {
        stored.remove(name);
        deleted.add(name);
        users.delete(List.of(name));
    }

    /// Removes a user of the stored configuration. If the node's own files declare it, it gets their rules.
    public void unstore(String name) {
        stored.remove(name);
        deleted.remove(name);
        Rights declared = own.get(name);
        if (declared == null) {
            users.delete(List.of(name));
        } else {
            users.replace(name, declared);
        }
    }

    /// {@return each user's name and rules, for the node's own files} The stored configuration stays out of them, or its users could not be deleted.
    public List<List<String>> declarations() {
        return toDeclare().entrySet().stream()
                .map(user -> User.declaration(user.getKey(), user.getValue()))
                .toList();
    }

    private Map<String, Rights> toDeclare() {
        var declared = new TreeMap<String, Rights>();
        for (User user : users.all()) {
            Rights rights = isStored(user.name()) ? own.get(user.name()) : user.rights();
            if (rights != null) {
                declared.put(user.name(), rights);
            }
        }
        return declared;
    }

    /// Call this when [#declarations] have been written to the node's own files.
    public void declared() {
        Map<String, Rights> declared = toDeclare();
        own.clear();
        own.putAll(declared);
    }

    /// @throws IOException also if the file would stop the next start; the old one then stays
    public void save() throws IOException {
        Path file = settings.path(AccessDirectives.ACL_FILE);
        String text =
                declarations().stream()
                        .map(words -> User.line(words) + "\n")
                        .collect(Collectors.joining());
        Declarations.requireLoadable("the new " + file, text, users);
        TextFiles.replace(file, text);
        declared();
    }

    /// Takes the passwords of `requirepass-file`.
    public void filePasswords(List<String> passwords) {
        filePasswords = passwords;
        users.defaultPasswords(passwords());
    }

    private List<String> passwords() {
        return Stream.concat(
                        Stream.of(settings.get(Directives.REQUIRE_PASS)), filePasswords.stream())
                .filter(each -> !each.isEmpty())
                .map(each -> new String(each.getBytes(UTF_8), ISO_8859_1))
                .toList();
    }
}
