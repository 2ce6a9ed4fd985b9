// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.formats.resp.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Decides whether replies show that a case does its work.
final class ReplyRules {
    private ReplyRules() {}

    /// {@return a measured step without a `?`, most of whose replies are empty}
    ///
    /// @param origins the step of each request of one operation
    /// @param replies those of some operations
    /// @throws WrongReply at an error
    static Optional<Step> idleStep(List<Step> origins, List<Reply> replies) throws WrongReply {
        Optional<Step> idle = Optional.empty();
        for (Step step : origins.stream().distinct().toList()) {
            int all = 0;
            int empty = 0;
            for (int i = 0; i < replies.size(); i++) {
                if (origins.get(i % origins.size()).text().equals(step.text())) {
                    rejectErrors(step, replies.get(i));
                    all++;
                    empty += isEmpty(replies.get(i)) ? 1 : 0;
                }
            }
            if (2 * empty > all && !step.aside() && !step.mayBeEmpty()) {
                idle = Optional.of(step);
            }
        }
        return idle;
    }

    /// {@return whether the failure says that the server does not have a command}
    static boolean isUnknownCommand(WrongReply failure) {
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return text.contains("err unknown command") || text.contains("err unknown subcommand");
    }

    private static void rejectErrors(Step step, Reply reply) throws WrongReply {
        switch (reply) {
            case Reply.Failure failure -> throw new WrongReply(step.text() + ": " + failure.line());
            case Reply.Array array -> {
                for (Reply item : array.items()) {
                    rejectErrors(step, item);
                }
            }
            default -> {}
        }
    }

    /// Negative integers are how TTL, LINSERT and others report a miss. The cursor `0` of a scan is not content.
    private static boolean isEmpty(Reply reply) {
        return switch (reply) {
            case Reply.NilBulk _, Reply.NilArray _ -> true;
            case Reply.Int number -> number.value() <= 0;
            case Reply.Bulk bulk -> List.of("", "0", "0-0", "[]").contains(shortText(bulk));
            case Reply.Array array -> array.items().stream().allMatch(ReplyRules::isEmpty);
            case Reply.Status _, Reply.Failure _ -> false;
        };
    }

    private static String shortText(Reply.Bulk bulk) {
        return bulk.bytes().length > 3 ? bulk.line() : bulk.text(ISO_8859_1);
    }
}
