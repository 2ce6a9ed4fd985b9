// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;

/// All that a node knows about its held slots (ADR 58). Pure.
///
/// @param ofRestore whether `clusterctl restore` holds them, and not `clusterctl recover`
/// @param kept those whose keys a recovery must not replace, because a key-by-key migration has brought them
public record HoldState(SlotHold hold, boolean ofRestore, SlotSet kept) {
    public static final HoldState NONE = new HoldState(SlotHold.NONE, false, SlotSet.EMPTY);

    private static final String BY_RESTORE = "by " + SlotHold.RESTORE;
    private static final String KEPT = "kept ";

    /// {@return the state with another hold} A recovery ends the migrations, so a repeated one takes `kept` from the one before.
    ///
    /// @param importing the slots that this node's shard imports key by key
    public HoldState next(SlotHold next, boolean byRestore, SlotSet importing) {
        return new HoldState(
                next,
                byRestore && !next.slots().isEmpty(),
                byRestore ? SlotSet.EMPTY : kept.union(importing).intersect(next.slots()));
    }

    /// {@return the value of [SlotHold#COMMAND_FIELD]}
    public String command() {
        if (hold.slots().isEmpty()) {
            return "";
        }
        return ofRestore ? SlotHold.RESTORE : "recover";
    }

    /// {@return the content of the file} After a release it has one line.
    String text() {
        return hold.serial()
                + " "
                + hold.slots()
                + "\n"
                + (ofRestore ? BY_RESTORE + "\n" : "")
                + (kept.isEmpty() ? "" : KEPT + kept + "\n");
    }

    /// @throws IllegalArgumentException when the text is damaged
    static HoldState parse(String text) {
        String[] lines = text.strip().split("\n", 2);
        String[] words = (lines[0].strip() + " ").split(" ", 2);
        String more = lines.length == 1 ? "" : lines[1];
        if (!more.isEmpty() && !more.equals(BY_RESTORE) && !more.startsWith(KEPT)) {
            throw new IllegalArgumentException("unknown line");
        }
        return new HoldState(
                new SlotHold(Long.parseLong(words[0]), SlotSet.parse(words[1])),
                more.equals(BY_RESTORE),
                more.startsWith(KEPT)
                        ? SlotSet.parse(more.substring(KEPT.length()))
                        : SlotSet.EMPTY);
    }
}
