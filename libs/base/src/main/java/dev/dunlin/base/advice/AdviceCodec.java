// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.advice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The form in which advice is stored and sent, beside its plain text.
///
/// ```
/// text:start+it%2C+or+run+/THIS:remove-node:10.0.0.1%3A6379
/// ```
///
/// Slashes separate the parts. A part is `text` or the target of a command, and then its URL-encoded words. Release 1.3.0 sends and
/// stores a node's reply as `relayed`.
public final class AdviceCodec {
    private AdviceCodec() {}

    public static String encode(Advice advice) {
        return switch (advice) {
            case Advice.Text(String text) -> part("text", List.of(text));
            case AdvisedCommand command -> part(command.target().name(), command.arguments());
            case Advice.Joined(List<Advice> parts) ->
                    parts.stream().map(AdviceCodec::encode).collect(Collectors.joining("/"));
        };
    }

    /// {@return the typed form of a text} Without a readable one, as in a journal from before 1.3.0, it is only words.
    ///
    /// @param encoded what came with the text; it may belong to other texts of the same message
    public static Advice decode(String text, List<String> encoded) {
        for (String candidate : encoded) {
            try {
                Advice advice =
                        Advice.of(
                                Stream.of(candidate.split("/", -1))
                                        .map(AdviceCodec::decodePart)
                                        .toArray());
                if (advice.text().equals(text)) {
                    return advice;
                }
            } catch (IllegalArgumentException _) {
                // A later release may have more kinds of parts.
            }
        }
        return new Advice.Text(text);
    }

    /// {@return what must come with these texts} One that does not name the program needs nothing.
    public static List<String> encodeAll(List<? extends Advice> texts) {
        return texts.stream()
                .filter(advice -> advice.text().contains(Advice.PROGRAM))
                .map(AdviceCodec::encode)
                .toList();
    }

    private static String part(String kind, List<String> words) {
        return words.stream()
                .map(word -> URLEncoder.encode(word, UTF_8))
                .collect(Collectors.joining(":", kind + ":", ""));
    }

    private static Advice decodePart(String part) {
        List<String> fields =
                Stream.of(part.split(":", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
        List<String> words = fields.subList(1, fields.size());
        return switch (fields.getFirst()) {
            case "text" -> new Advice.Text(String.join("", words));
            case "relayed" -> Advice.relayed(String.join("", words));
            default -> new AdvisedCommand(words, AdvisedCommand.Target.valueOf(fields.getFirst()));
        };
    }
}
