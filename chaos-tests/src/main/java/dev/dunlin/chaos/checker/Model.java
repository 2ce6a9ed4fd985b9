// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Operation;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How one key of a workload behaves when operations come one at a time.
///
/// @param promise what a history shows if it fits the model
/// @param initial the state of a key that was never written; states are immutable and have `equals`
public record Model<S>(String promise, S initial, BiFunction<S, Operation, Step<S>> apply) {
    /// The state after an operation, and the result that the operation must have.
    public record Step<S>(S state, @Nullable String result) {
        Step(S state, long result) {
            this(state, Long.toString(result));
        }

        /// {@return the step to `next` with the result 1 if `condition` holds, else no change and the result 0}
        static <S> Step<S> when(boolean condition, S state, Supplier<S> next) {
            return condition ? new Step<>(next.get(), "1") : new Step<>(state, "0");
        }
    }

    /// {@return the model of a workload; empty if it has none}
    public static Optional<Model<?>> of(String workload) {
        return Optional.ofNullable(
                switch (workload) {
                    case "register", "keys" -> DataModels.REGISTER;
                    case "list-append" -> DataModels.LIST_APPEND;
                    case "set" -> DataModels.SET;
                    case "counter" -> DataModels.COUNTER;
                    case "queue" -> DataModels.QUEUE;
                    case "stream" -> DataModels.STREAM;
                    case "blocking-queue" -> BlockingModels.QUEUE;
                    case "blocking-stream" -> BlockingModels.STREAM;
                    case "expiry" -> DataModels.EXPIRY;
                    case "replica-reads", "json" -> DataModels.LIST;
                    case "lock" -> ApplicationModels.LOCK;
                    case "bank-lua", "bank-multi" -> ApplicationModels.BANK;
                    case "stock" -> ApplicationModels.STOCK;
                    case "payment" -> ApplicationModels.PAYMENT;
                    case Resends.WITH_IDS -> OnceModel.MODEL;
                    default -> null;
                });
    }

    static String[] arguments(Operation operation) {
        return operation.argument().split(" ", -1);
    }
}
