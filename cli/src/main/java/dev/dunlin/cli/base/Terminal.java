// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.remedy.Remedies;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;

/// Where a command reads and writes. Data goes to `out`; everything that is only for people goes to
/// `err`.
///
/// @param interactive whether somebody can answer questions: stdin and stderr are terminals
/// @param outIsTerminal whether stdout is a terminal
/// @param errIsTerminal whether stderr is a terminal
/// @param color whether to use colours: stdout is a terminal and `NO_COLOR` is not set
/// @param columns how many characters fit on a line of stdout, 0 when it is no terminal or does not
///     tell
/// @param remedies completes the commands that notes advise
public record Terminal(
        BufferedReader in,
        PrintStream out,
        PrintStream err,
        boolean interactive,
        boolean outIsTerminal,
        boolean errIsTerminal,
        boolean color,
        int columns,
        Remedies remedies) {
    private static final String RESET = "\u001b[0m";

    /// A terminal before the cluster is known.
    public Terminal(
            BufferedReader in,
            PrintStream out,
            PrintStream err,
            boolean interactive,
            boolean outIsTerminal,
            boolean errIsTerminal,
            boolean color,
            int columns) {
        this(
                in,
                out,
                err,
                interactive,
                outIsTerminal,
                errIsTerminal,
                color,
                columns,
                Remedies.NONE);
    }

    public Terminal with(Remedies chosen) {
        return new Terminal(
                in, out, err, interactive, outIsTerminal, errIsTerminal, color, columns, chosen);
    }

    /// {@return a terminal that prints results on stderr too}
    public Terminal onlyStderr() {
        return new Terminal(
                in, err, err, interactive, errIsTerminal, errIsTerminal, false, 0, remedies);
    }

    /// The colours in use, each with one meaning.
    public enum Style {
        GOOD("\u001b[32m"),
        WARN("\u001b[33m"),
        BAD("\u001b[31m");

        private final String code;

        Style(String code) {
            this.code = code;
        }
    }

    /// {@return `text` in this style, or unchanged when colours are off}
    public String style(Style style, String text) {
        return color ? style.code + text + RESET : text;
    }

    /// Prints a line that is only for people.
    public void note(String line) {
        note(Advice.of(line));
    }

    public void note(Advice line) {
        err.println(remedies.sentence(line));
        err.flush();
    }

    /// Asks for a password without showing it. {@return it, empty when nobody is there}
    public Optional<String> password(String prompt) {
        if (!interactive) {
            return Optional.empty();
        }
        err.print(prompt);
        err.flush();
        Optional<Console> terminal =
                Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (terminal.isPresent()) {
            return terminal.map(Console::readPassword).map(String::new);
        }
        try {
            return Optional.ofNullable(in.readLine());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Asks on stderr. {@return whether the answer was yes; no answer counts as no}
    ///
    /// @param cluster the one that a yes would change
    public boolean confirm(ClusterLabel cluster, String question) {
        return confirm("Cluster " + cluster + ": " + question);
    }

    private boolean confirm(String question) {
        err.print(question + " [y/N] ");
        err.flush();
        try {
            String answer = in.readLine();
            return answer != null
                    && (answer.strip().equalsIgnoreCase("y")
                            || answer.strip().equalsIgnoreCase("yes"));
        } catch (IOException _) {
            return false;
        }
    }
}
