// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Which operations are part of the data at the end of a run.
///
/// After each operation, a client appends the operation's index to a list in the same slot: the slot's journal. Both go to one node on one
/// connection. Replicas and files keep a prefix of what a node has executed. So an operation whose entry is in the final journal was kept, with
/// everything that it has seen. An operation whose entry is missing was lost, unless the prefix ends between the operation and its entry.
public final class Journals {
    private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}");

    private final Map<String, List<Operation>> byTag = new LinkedHashMap<>();
    private final BitSet kept = new BitSet();
    private final List<Operation> lost = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private final Set<String> unread = new TreeSet<>();

    public Journals(History history) {
        List<Operation> operations = history.operations();
        long[] indexes = operations.stream().mapToLong(Operation::index).toArray();
        for (Operation page : operations) {
            if (page.function().equals(Event.JOURNAL_READ) && page.ok()) {
                addPage(
                        page,
                        index -> {
                            int place = Arrays.binarySearch(indexes, index);
                            return place < 0 ? null : operations.get(place);
                        });
            }
        }
        for (Operation operation : operations) {
            if (operation.position() > 0 && !isKept(operation)) {
                if (byTag.containsKey(operation.tag())) {
                    lost.add(operation);
                } else {
                    unread.add(operation.tag());
                }
            }
        }
    }

    /// {@return whether the final journal has the operation's entry}
    public boolean isKept(Operation operation) {
        return kept.get((int) operation.index());
    }

    /// {@return the operations whose entry was acknowledged and is gone, in order of invocation}
    public List<Operation> lost() {
        return lost;
    }

    /// {@return entries that are there twice, at another place than was acknowledged, or although they were refused}
    public List<Violation> violations() {
        return violations;
    }

    /// {@return the hash tags whose journal was not read}
    public Set<String> unread() {
        return unread;
    }

    /// {@return the kept operations of each hash tag, in the journal's order}
    Map<String, List<Operation>> byTag() {
        return byTag;
    }

    private void addPage(Operation page, LongFunction<@Nullable Operation> find) {
        List<Operation> journal = byTag.computeIfAbsent(page.tag(), _ -> new ArrayList<>());
        int position = Integer.parseInt(page.argument());
        for (String entry : Lists.split(page.result())) {
            position++;
            Operation operation =
                    INDEX.matcher(entry).matches() ? find.apply(Long.parseLong(entry)) : null;
            if (operation == null
                    || !operation.key().startsWith(page.tag())
                    || operation.position() == Event.NO_ENTRY) {
                violations.add(
                        new Violation(
                                Operation.OPEN,
                                page.key()
                                        + " has the entry '"
                                        + entry
                                        + "', which no client sent"));
                continue;
            }
            if (isKept(operation)) {
                violations.add(Violation.of(operation, "it is in the journal twice"));
            } else if (operation.position() == Event.ENTRY_REFUSED) {
                violations.add(
                        Violation.of(operation, "its entry was refused, but is in the journal"));
            } else if (operation.position() > 0 && operation.position() != position) {
                violations.add(
                        Violation.of(
                                operation,
                                "its entry has moved from "
                                        + operation.position()
                                        + " to "
                                        + position));
            }
            kept.set((int) operation.index());
            journal.add(operation);
        }
    }
}
