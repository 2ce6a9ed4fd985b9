// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.util.List;

/// A part of a request in a table.
sealed interface Word {
    /// One argument, made of literal text and placeholders.
    record Text(List<Part> parts) implements Word {}

    /// `{count: words}`: the words, as often as `count` says.
    record Repeated(String count, List<Word> words) implements Word {}

    /// A command in backticks, which stands for the server's reply to it.
    record Answer(List<Word> request) implements Word {}

    /// Literal text followed by a placeholder.
    ///
    /// @param name empty when there is no placeholder, and `=` for `$(expression)`
    /// @param argument the expression in parentheses, or empty
    record Part(String literal, String name, String argument) {}

    /// {@return whether it is the same in every request}
    default boolean isConstant() {
        return switch (this) {
            case Text text -> text.parts().stream().allMatch(part -> part.name().isEmpty());
            case Repeated repeated -> repeated.words().stream().allMatch(Word::isConstant);
            case Answer answer -> answer.request().stream().allMatch(Word::isConstant);
        };
    }
}
