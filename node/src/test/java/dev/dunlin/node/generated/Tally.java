// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts what the series have done, so that a generator that reaches nothing does not pass.
final class Tally {
    private final Set<String> succeeded = new HashSet<>();
    private final Map<String, String> lastErrors = new HashMap<>();
    private final Map<String, Long> counts = new TreeMap<>();

    void replied(List<String> request, Reply reply) {
        add("commands", 1);

        add("refused", reply.isError() ? 1 : 0);
        DataCommand.of(request)
                .ifPresent(command -> {
                    if (reply.isError()) {
                        lastErrors.put(command.name(), reply.text());
                    } else if (!reply.text().equals("QUEUED")) {
                        succeeded.add(command.name());
                    }
                });
    }

    void add(String event, long count) {
        counts.merge(event, count, Long::sum);
    }

    long count(String event) {
        return counts.getOrDefault(event, 0L);
    }

    List<DataCommand> neverSucceeded() {
        return DataCommand.ALL.values().stream()
                .filter(command -> !succeeded.contains(command.name()))
                .toList();
    }

    String lastError(DataCommand command) {
        return command.name() + ": " + lastErrors.get(command.name());
    }

    @Override
    public String toString() {
        return succeeded.size() + " of " + DataCommand.ALL.size() + " commands succeeded " + counts;
    }
}
