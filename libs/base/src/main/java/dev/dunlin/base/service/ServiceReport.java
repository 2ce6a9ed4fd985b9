// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.cluster.Fields;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// What one follower or rehearsal says about itself.
///
/// @param process tells several followers apart, and says where to find the log
/// @param problems the cause of a stop comes first
public record ServiceReport(
        Service service, String process, State state, List<Problem> problems, Result result) {
    /// The option of REPLCONF that carries it. Every user who may follow a cluster may use that command.
    public static final String OPTION = "dunlin-service";

    /// More than [#encode] can return.
    public static final int TEXT_BYTES_MAX = 96 << 10;

    private static final int PROBLEMS_MAX = 8;

    /// Who reports.
    public enum Service {
        ARCHIVE("archive"),
        STANDBY("standby"),
        REHEARSAL("rehearsal");

        private final String word;

        Service(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /// What the process does.
    public enum State {
        STARTING("starting"),
        /// It makes the first base backup, or copies slots.
        PREPARING("preparing"),
        WORKING("working"),
        /// Another follower works, or there is nothing to follow yet.
        WAITING("waiting"),
        /// It runs, and makes no progress.
        STALLED("stalled"),
        EXITED("exited"),
        /// An operator has given the service up. Earlier reports are void.
        ENDED("ended");

        private final String word;

        State(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }

        public boolean isRunning() {
            return this != EXITED && this != ENDED;
        }
    }

    /// What a rehearsal has restored.
    ///
    /// @param restoredMs a Unix time
    public record Result(long restoredMs, long durationMs, long keys) {
        public static final Result NONE = new Result(0, 0, 0);
    }

    public ServiceReport {
        if (!process.matches("[\\w.@-]{0,100}")) {
            throw new IllegalArgumentException("not the name of a process");
        }
        problems = problems.stream().limit(PROBLEMS_MAX).toList();
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static ServiceReport parse(String text) {
        Fields fields = Fields.parse(text);
        List<String> typed = fields.all("advice", advice -> advice);
        return new ServiceReport(
                named(Service.values(), Service::word, fields.text("service")),
                fields.text("process"),
                named(State.values(), State::word, fields.text("state")),
                fields.all("problem", problem -> Problem.parse(problem, typed)),
                new Result(
                        fields.number("restored"),
                        fields.number("duration"),
                        fields.number("keys")));
    }

    private static <T> T named(T[] all, Function<T, String> wordOf, String word) {
        return Stream.of(all)
                .filter(each -> wordOf.apply(each).equals(word))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("an unknown service or state"));
    }

    /// {@return one line of ASCII} It has no comma, so clients that parse INFO leave it as it is.
    public String encode() {
        Fields fields =
                new Fields()
                        .add("service", service.word)
                        .add("process", process)
                        .add("state", state.word)
                        .add("restored", result.restoredMs)
                        .add("duration", result.durationMs)
                        .add("keys", result.keys)
                        .addAll("problem", problems.stream().map(Problem::encode).toList());
        String plain = fields.toString();
        List<Advice> texts =
                problems.stream()
                        .flatMap(problem -> Stream.of(problem.statement(), problem.advice()))
                        .toList();
        String typed = fields.addAll("advice", AdviceCodec.encodeAll(texts)).toString();
        // Nodes refuse a longer report.
        return typed.length() < TEXT_BYTES_MAX ? typed : plain;
    }
}
