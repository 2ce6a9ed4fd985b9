// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// What `clusterctl check -o json` has said, and what an operator does about it. Pure.
///
/// @param health such as "healthy"; empty if the command printed no result
/// @param cause the id of the first finding; empty if there is none
/// @param command the arguments for clusterctl that the first finding advises; none if the operator has to wait
public record Advice(String health, String cause, List<String> command) {
    /// Stands for a blank node.
    static final String SPARE = "HOST:PORT";

    private static final ObjectMapper JSON = new ObjectMapper();

    /// These change nothing, or start a local cluster that is not the one of the drill.
    private static final Set<String> NO_REPAIRS = Set.of("status", "check", "up");

    /// {@return the JSON in a command's output, which may have other lines around it; a missing node if there is none}
    public static JsonNode document(String output) {
        try {
            // Braces inside earlier lines may be hash tags.
            return JSON.readTree(output.substring(Math.max(0, ("\n" + output).indexOf("\n{"))));
        } catch (JsonProcessingException _) {
            // The command has failed, and clusterctl.log has its message.
            return JSON.missingNode();
        }
    }

    public static Advice parse(String output) {
        JsonNode status = document(output).path("status");
        JsonNode first = status.path("findings").path(0);
        List<String> words = new ArrayList<>();
        first.path("remedyArguments").forEach(word -> words.add(word.asText()));
        boolean follows = first.path("severity").asText().equals("error") && isRepair(words);
        return new Advice(
                status.path("health").asText(),
                first.path("id").asText(),
                follows ? List.copyOf(words.subList(1, words.size())) : List.of());
    }

    private static boolean isRepair(List<String> words) {
        return words.size() > 1
                && words.getFirst().equals("clusterctl")
                && !NO_REPAIRS.contains(words.get(1))
                && !String.join(" ", words).matches("clusterctl durability( --.*)?")
                // The operator has spare nodes, and nothing else to choose from.
                && words.stream().noneMatch(word -> word.matches("(.*=)?[A-Z]+"));
    }

    /// {@return the command, with the address of another spare node for each [#SPARE]}
    public List<String> commandWith(Supplier<String> spare) {
        List<String> words = new ArrayList<>();
        command.forEach(word -> words.add(word.equals(SPARE) ? spare.get() : word));
        return words;
    }
}
