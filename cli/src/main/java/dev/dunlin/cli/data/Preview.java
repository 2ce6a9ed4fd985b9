// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.load.model.Approval;
import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Shows what a load would change, and asks. Every command that writes keys uses it (ADR 58).
///
/// Thread: the command's.
public final class Preview implements Approval {
    /// When a command without `--yes` needs an answer.
    public enum Rule {
        /// If values may be lost, or the keys of two clusters would be mixed.
        BEFORE_A_LOSS,
        /// If any key may be written.
        BEFORE_ANY_WRITE
    }

    /// @param stateBefore what a refusal leaves behind
    public record Question(Terminal terminal, Rule rule, boolean yes, String stateBefore) {}

    private final LoadSource source;
    private final ClusterTag target;
    private final String address;
    private final boolean dryRun;
    private final @Nullable Question question;
    private final DataRun run;
    private String caller = System.getProperty("user.name", "?");
    private @Nullable PreviewView shown;

    public Preview(
            LoadSource source, Servers target, boolean dryRun, Question question, DataRun run)
            throws IOException {
        this(
                source,
                ClusterTag.ofSeeds(target, run.progress()),
                target.answeringName(),
                dryRun,
                question,
                run);
    }

    /// @param address that of a node of the target
    /// @param question null if the command asks for a whole plan, which also says what becomes of the replaced data
    public Preview(
            LoadSource source,
            ClusterTag target,
            String address,
            boolean dryRun,
            @Nullable Question question,
            DataRun run) {
        this.source = source;
        this.target = target;
        this.address = address;
        this.dryRun = dryRun;
        this.question = question;
        this.run = run;
    }

    /// {@return this preview, whose load the nodes record under `name` instead of the user's account}
    public Preview calledBy(String name) {
        caller = name;
        return this;
    }

    @Override
    public Source source() {
        return new Source(
                switch (source.kind()) {
                    case BACKUP, ARCHIVE -> Command.RESTORE;
                    case FILE, SERVER, FOLLOWED_SERVER -> Command.IMPORT;
                    case SET_ASIDE -> Command.MERGE;
                },
                caller,
                source.name(),
                source.time());
    }

    @Override
    public void show(KeyChanges changes) {
        var view =
                new PreviewView(source, target, address, changes, question != null, Instant.now());
        shown = view;
        if (!dryRun) {
            run.progress().note(view.text());
        }
    }

    @Override
    public void showBeforeRefusal() {
        if (dryRun) {
            run.progress().note(requireNonNull(shown).text());
        }
    }

    @Override
    public void require(KeyChanges changes) {
        if (question == null || question.yes) {
            return;
        }
        Terminal terminal = question.terminal;
        boolean needed =
                switch (question.rule) {
                    case BEFORE_A_LOSS ->
                            changes.replaces()
                                    ? !changes.before().isNone()
                                    : mayOverwrite(changes)
                                            || requireNonNull(shown).mixesClusters();
                    case BEFORE_ANY_WRITE ->
                            changes.mayLoseValues() || !changes.keys().added().isNone();
                };
        if (!needed) {
            return;
        }
        String action = requireNonNull(shown).action();
        if (!terminal.interactive()
                || !run.ask(
                        () -> terminal.confirm(ClusterLabel.of(target, address), action + "?"))) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    (terminal.interactive() ? "not confirmed: " : "confirmation is needed: ")
                            + action,
                    question.stateBefore,
                    terminal.interactive() ? "" : "the same with --yes");
        }
    }

    private boolean mayOverwrite(KeyChanges changes) {
        return changes.mayLoseValues()
                || (source.kind() == LoadSource.Kind.FOLLOWED_SERVER && !changes.before().isNone());
    }

    /// {@return how many keys the slots have after the load, in words}
    public String keysAfter() {
        return PreviewView.number(requireNonNull(shown).changes().after());
    }

    /// {@return the result with the preview in its document} That of a dry run has it in its text too.
    public Results.Result addTo(Results.Result result) {
        PreviewView view = requireNonNull(shown);
        var document = new LinkedHashMap<>(result.document());
        document.put("preview", view.document());
        return new Results.Result(
                Advice.of(
                        dryRun ? Advice.of(view.text(), "\n\n") : "",
                        view.withDeletions(result.text(), dryRun)),
                document);
    }
}
