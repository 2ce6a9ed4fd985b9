// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import static dev.dunlin.base.advice.Advice.clusterctl;

import java.util.List;
import java.util.regex.Pattern;

/// The commands that a node advises when it refuses a write. Its replies are only text, so they are found again by their exact words.
public final class NodeAdvice {
    public static final AdvisedCommand STANDBY_STATUS = clusterctl("standby status");
    public static final AdvisedCommand STANDBY_ACTIVATE = clusterctl("standby activate");

    private NodeAdvice() {}

    /// {@return the reply as words and commands} A command counts only at the end of a sentence, where it has no further arguments.
    static Advice parse(String reply) {
        for (AdvisedCommand command : List.of(STANDBY_STATUS, STANDBY_ACTIVATE)) {
            String[] halves = reply.split(Pattern.quote(command.text()) + "(?=\\.)", 2);
            if (halves.length == 2) {
                return Advice.of(parse(halves[0]), command, parse(halves[1]));
            }
        }
        return new Advice.Text(reply);
    }
}
