// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The encoded requests of some steps, for a number of operations in a row.
///
/// Thread: one.
final class Requests {
    /// Gives the reply to a command in backticks.
    interface Answers {
        String to(List<String> request) throws IOException;
    }

    /// Lends its array, so that a batch is sent without a copy.
    private static final class Buffer extends ByteArrayOutputStream {
        byte[] array() {
            return buf;
        }
    }

    private final List<Step> steps;
    private final Answers answers;
    private final Buffer bytes = new Buffer();
    private final List<Integer> offsets = new ArrayList<>(List.of(0));

    /// The step of each request of one operation.
    private final List<Step> origins = new ArrayList<>();

    Requests(List<Step> steps, Answers answers) {
        this.steps = steps;
        this.answers = answers;
    }

    /// Appends the requests of one operation.
    void add(Inputs inputs) throws IOException {
        origins.clear();
        for (Step step : steps) {
            int times = (int) inputs.evaluate(step.times());
            for (int i = 0; i < times; i++) {
                encode(expand(step.words(), inputs.repetition(i, times), answers));
                origins.add(step);
            }
        }
        offsets.add(bytes.size());
    }

    /// {@return the arguments of one request, with one char per byte}
    static List<String> expand(List<Word> words, Inputs inputs, Answers answers)
            throws IOException {
        List<String> arguments = new ArrayList<>();
        for (Word word : words) {
            switch (word) {
                case Word.Text text -> arguments.add(join(text, inputs));
                case Word.Answer answer ->
                        arguments.add(answers.to(expand(answer.request(), inputs, answers)));
                case Word.Repeated repeated -> {
                    int count = (int) inputs.evaluate(repeated.count());
                    for (int i = 0; i < count; i++) {
                        arguments.addAll(
                                expand(repeated.words(), inputs.repetition(i, count), answers));
                    }
                }
            }
        }
        return arguments;
    }

    private static String join(Word.Text text, Inputs inputs) {
        var joined = new StringBuilder();
        for (Word.Part part : text.parts()) {
            joined.append(part.literal());
            if (!part.name().isEmpty()) {
                joined.append(inputs.text(part.name(), part.argument()));
            }
        }
        return joined.toString();
    }

    private void encode(List<String> arguments) {
        var text = new StringBuilder("*").append(arguments.size()).append("\r\n");
        for (String argument : arguments) {
            text.append('$').append(argument.length()).append("\r\n");
            text.append(argument).append("\r\n");
        }
        bytes.writeBytes(text.toString().getBytes(ISO_8859_1));
    }

    boolean isMeasured() {
        return !steps.getFirst().aside();
    }

    /// {@return whether a batch sends it once, and not for each operation}
    boolean isOncePerBatch() {
        return !isMeasured() && steps.getFirst().isConstant();
    }

    List<Step> origins() {
        return origins;
    }

    byte[] array() {
        return bytes.array();
    }

    /// {@return where this operation begins in [#array]}
    int offset(int operation) {
        return offsets.get(operation);
    }

    int size() {
        return bytes.size();
    }
}
