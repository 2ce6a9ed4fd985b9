// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/// What the attempts of clients that resend show, besides what [OnceModel] checks.
///
/// In a history, the id of a session's request is `SESSION:NUMBER`, and the numbers have no gaps. An application's id has no colon.
public final class Resends {
    /// The workload whose requests have ids.
    public static final String WITH_IDS = "once";

    /// The workload that pushes unique elements and resends them without an id. It has no model, because it is only counted.
    public static final String WITHOUT_IDS = "plain-resend";

    /// The function of an attempt that only asks for the receipt, and cancels a request that has not run.
    public static final String FETCH = "fetch";

    private static final String GONE = "RECEIPTGONE";

    private Resends() {}

    /// {@return the operations, without the attempts that tell a model nothing}
    ///
    /// An attempt that got RECEIPTGONE has changed nothing; [#forgotten] judges it. An attempt with an unknown outcome can do nothing that
    /// an earlier attempt of its request could not, and would only multiply the orders to try.
    ///
    /// @param operations in order of invocation
    public static List<Operation> forModel(List<Operation> operations) {
        Set<List<String>> attempted = new HashSet<>();
        List<Operation> needed = new ArrayList<>();
        for (Operation each : operations) {
            if (!hasId(each)) {
                needed.add(each);
            } else if (!isGone(each)) {
                boolean first = attempted.add(List.of(each.key(), each.function(), idOf(each)));
                if (first || each.ok()) {
                    needed.add(each);
                }
            }
        }
        return needed;
    }

    /// {@return the attempts that got RECEIPTGONE although their session had not gone on}
    ///
    /// Nodes forget receipts by their clocks, so a request that was under way during a clock jump may get that error.
    public static List<Violation> forgotten(History history) {
        List<Operation> attempts = history.operations().stream().filter(Resends::hasId).toList();
        Map<String, Long> madeNs = new HashMap<>();
        attempts.forEach(each -> madeNs.putIfAbsent(idOf(each), each.invokeNs()));
        List<FaultSpan> jumps =
                history.faults().stream().filter(each -> each.name().equals("clock-jump")).toList();
        List<Violation> violations = new ArrayList<>();
        for (Operation gone : attempts.stream().filter(Resends::isGone).toList()) {
            String id = idOf(gone);
            long sinceNs = madeNs.getOrDefault(id, gone.invokeNs());
            boolean mayBeGone =
                    id.contains(":")
                            && (madeNs.getOrDefault(next(id), Operation.OPEN) < gone.completeNs()
                                    || jumps.stream()
                                            .anyMatch(jump ->
                                                    jump.overlaps(sinceNs, gone.completeNs())));
            if (!mayBeGone) {
                violations.add(Violation.of(gone, "the node must still know this request"));
            }
        }
        return violations;
    }

    /// {@return how many attempts with an id were answered}
    public static long answered(History history) {
        return history.operations().stream().filter(each -> hasId(each) && each.ok()).count();
    }

    /// {@return how many attempts were answered after an earlier attempt with their id may have run}
    public static long answeredRepeats(History history) {
        Set<String> sent = new HashSet<>();
        long repeats = 0;
        for (Operation each : history.operations()) {
            if (hasId(each) && each.kind() != Event.Kind.FAIL) {
                repeats += !sent.add(idOf(each)) && each.ok() ? 1 : 0;
            }
        }
        return repeats;
    }

    /// {@return how many writes of [#WITHOUT_IDS] are in the final data more than once; empty if it was not read}
    public static OptionalLong ranTwice(History history) {
        Map<String, List<String>> lists = new HashMap<>();
        history.operations().stream()
                .filter(each -> each.workload().equals(WITHOUT_IDS) && each.ok() && !each.write())
                .forEach(read -> lists.put(read.key(), Lists.split(read.result())));
        return lists.values().stream().mapToLong(Resends::doubled).reduce(Long::sum);
    }

    private static long doubled(List<String> list) {
        return list.stream()
                .distinct()
                .filter(element -> list.indexOf(element) != list.lastIndexOf(element))
                .count();
    }

    private static boolean hasId(Operation operation) {
        return operation.workload().equals(WITH_IDS) && operation.write();
    }

    private static boolean isGone(Operation operation) {
        return GONE.equals(operation.result());
    }

    private static String idOf(Operation operation) {
        return Model.arguments(operation)[0];
    }

    private static String next(String id) {
        int number = id.indexOf(':') + 1;
        return id.substring(0, number) + (Long.parseLong(id.substring(number)) + 1);
    }
}
