// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.checker.Model.Step;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The models of the workloads that do what applications do, with scripts or transactions.
final class ApplicationModels {
    static final Model<Lock> LOCK =
            new Model<>(
                    "a lock has one holder; older fencing tokens are refused",
                    new Lock("", 0, 0, ""),
                    ApplicationModels::lock);
    static final Model<List<Long>> BANK =
            new Model<>(
                    "transfers keep the total; no balance is negative",
                    List.of(100L, 100L, 100L, 100L),
                    ApplicationModels::bank);
    static final Model<List<String>> STOCK =
            new Model<>("stock is never oversold", List.of(), ApplicationModels::stock);
    static final Model<Payments> PAYMENT =
            new Model<>(
                    "a payment is applied once, with one receipt",
                    new Payments(0, Map.of()),
                    ApplicationModels::payment);

    private static final long ITEMS = 20;

    /// @param token the last one that was granted
    /// @param fence the highest token that has written `value`
    record Lock(String holder, long token, long fence, String value) {
        Lock released() {
            return new Lock("", token, fence, value);
        }
    }

    record Payments(long balance, Map<String, Long> receipts) {}

    private ApplicationModels() {}

    private static Step<Lock> lock(Lock lock, Operation operation) {
        String[] words = Model.arguments(operation);
        return switch (operation.function()) {
            case "acquire" ->
                    lock.holder.isEmpty()
                            ? new Step<>(
                                    new Lock(words[0], lock.token + 1, lock.fence, lock.value),
                                    lock.token + 1)
                            : new Step<>(lock, 0);
            case "release" -> Step.when(lock.holder.equals(words[0]), lock, lock::released);
            case "expire" -> Step.when(!lock.holder.isEmpty(), lock, lock::released);
            case Event.WRITE -> {
                long token = Long.parseLong(words[0]);
                yield Step.when(
                        token >= lock.fence,
                        lock,
                        () -> new Lock(lock.holder, lock.token, token, words[1]));
            }
            default ->
                    new Step<>(
                            lock,
                            lock.holder + "|" + lock.token + "|" + lock.fence + "|" + lock.value);
        };
    }

    /// A transfer is `FROM TO AMOUNT`. One by WATCH and MULTI also names the two balances that the client had read.
    private static Step<List<Long>> bank(List<Long> balances, Operation operation) {
        if (!operation.write()) {
            return new Step<>(
                    balances,
                    balances.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        int[] numbers =
                Arrays.stream(Model.arguments(operation)).mapToInt(Integer::parseInt).toArray();
        long from = balances.get(numbers[0]);
        long to = balances.get(numbers[1]);
        boolean possible =
                numbers.length == 3 ? from >= numbers[2] : from == numbers[3] && to == numbers[4];
        return Step.when(
                possible,
                balances,
                () ->
                        Lists.with(
                                Lists.with(balances, numbers[0], from - numbers[2]),
                                numbers[1],
                                to + numbers[2]));
    }

    private static Step<List<String>> stock(List<String> orders, Operation operation) {
        String order = operation.argument();
        long left = ITEMS - orders.size();
        return switch (operation.function()) {
            case "buy" -> new Step<>(left == 0 ? orders : Lists.plus(orders, order), left - 1);
            case "cancel" ->
                    Step.when(orders.contains(order), orders, () -> Lists.minus(orders, order));
            default -> new Step<>(orders, left + "|" + Lists.joinSorted(orders));
        };
    }

    private static Step<Payments> payment(Payments payments, Operation operation) {
        String[] words = Model.arguments(operation);
        Long known =
                operation.write()
                        ? payments.receipts.get(words[0])
                        : Long.valueOf(payments.balance);
        if (known != null) {
            return new Step<>(payments, known);
        }
        long balance = payments.balance + Long.parseLong(words[1]);
        Map<String, Long> receipts = new HashMap<>(payments.receipts);
        receipts.put(words[0], balance);
        return new Step<>(new Payments(balance, receipts), balance);
    }
}
