// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Digests;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.StoredItems;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.ConfigurationItem;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.SetUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl user`.
@Command(
        name = "user",
        description = {
            "Show and change the ACL users of all nodes.",
            "Users are stored like settings; see config. Rules are those of ACL SETUSER. They replace the rights of the user, and what is not given stays."
        },
        footer = {
            "",
            "With a control plane, get and history need the role viewer, and changes need",
            "admin. The nodes' user needs +storedconfig.",
            "",
            "Examples:",
            "  clusterctl user get",
            "  clusterctl user set app '~* &* +@all -@dangerous +info' --new-password-file F",
            "  clusterctl user set app --ask-new-password   only the password",
            "  clusterctl user set app off",
            "  clusterctl user set reports                  store it as the nodes have it",
            "  clusterctl user delete app",
            "  clusterctl user history",
            "  clusterctl user rollback                     take back the last change"
        })
final class UserCommand implements Callable<Integer> {
    private final Session session;

    /// What to do.
    enum Verb {
        get,
        set,
        delete,
        history,
        rollback
    }

    @Parameters(index = "0", paramLabel = "VERB", description = "${COMPLETION-CANDIDATES}")
    Verb verb = Verb.get;

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description =
                    "Names for get and delete, a name and rules for set, a version for rollback. Put -- before a rule that begins with a dash.")
    List<String> arguments = new ArrayList<>();

    @Option(
            names = "--new-password-file",
            paramLabel = "FILE",
            description =
                    "For set: the user's passwords, one a line. Give two while one is being rotated. Only their hashes are sent.")
    @Nullable Path passwordFile;

    @Option(names = "--ask-new-password", description = "For set: ask for the user's password.")
    boolean askPassword;

    @Mixin ChangeOptions change = new ChangeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    UserCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        switch (verb) {
            case get -> StoredItems.requireArguments("user", verb, arguments, 0, Integer.MAX_VALUE);
            case set, delete ->
                    StoredItems.requireArguments("user", verb, arguments, 1, Integer.MAX_VALUE);
            case rollback -> StoredItems.requireArguments("user", verb, arguments, 0, 1);
            case history -> StoredItems.requireArguments("user", verb, arguments, 0, 0);
        }
        SetUser user = verb == Verb.set ? user() : SetUser.getDefaultInstance();
        try (Connection connection = session.connect(common)) {
            var items =
                    new StoredItems(
                            session,
                            connection,
                            common.output,
                            change,
                            "user",
                            ItemKind.ITEM_KIND_USER);
            switch (verb) {
                case get -> items.get(arguments);
                case set -> items.change(ChangeConfigurationRequest.newBuilder().setSetUser(user));
                case delete -> delete(items);
                case history -> items.history();
                case rollback -> items.rollBack(arguments);
            }
        }
        return ExitCode.OK.status();
    }

    private SetUser user() {
        List<String> rules = arguments.subList(1, arguments.size());
        if (arguments.stream().anyMatch(rule -> rule.matches("(?s)(.*\\s)?[><].*"))) {
            throw CliException.usage(
                    "a password is not accepted as an argument, because every user of this machine can read command lines",
                    clusterctl("user set NAME RULES --new-password-file FILE"));
        }
        var user = SetUser.newBuilder().setName(arguments.getFirst()).addAllRules(rules);
        passwords()
                .forEach(password ->
                        user.addRules("#" + Digests.sha256Hex(password.getBytes(UTF_8))));
        return user.build();
    }

    private List<String> passwords() {
        if (askPassword) {
            return List.of(
                    session.terminal()
                            .password("New password: ")
                            .filter(password -> !password.isEmpty())
                            .orElseThrow(() ->
                                    CliException.usage(
                                            "no password was entered at a terminal",
                                            clusterctl("user set NAME --new-password-file FILE"))));
        }
        try {
            return passwordFile == null
                    ? List.of()
                    : Passwords.readOfUser(
                                    session.environment().workingDirectory().resolve(passwordFile),
                                    session::note)
                            .all();
        } catch (IOException e) {
            throw CliException.usage(String.valueOf(e.getMessage()), clusterctl("user --help"));
        }
    }

    private void delete(StoredItems items) {
        if (items.remove(arguments) == ChangeFlow.Outcome.DONE) {
            List<String> left =
                    items.read(List.of()).getItemsList().stream()
                            .map(ConfigurationItem::getName)
                            .filter(arguments::contains)
                            .toList();
            if (!left.isEmpty()) {
                throw new CliException(
                        ExitCode.FAILED,
                        "some nodes declare "
                                + Words.printable(String.join(", ", left))
                                + " in their own ACL file or redis.conf",
                        "the user is no longer stored, but can log in with the rules of those files",
                        Advice.of(
                                "remove it from those files, or ",
                                clusterctl("user set NAME off")));
            }
        }
    }
}
