// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonGrowth;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonMatches;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where JSON.SET, JSON.MSET and JSON.MERGE put a value in the open document.
enum Placement {
    /// At each match of the path.
    MATCHES,
    /// In a new member. The only match is its object.
    NEW_MEMBER,
    NOWHERE;

    private static final RespError NOT_STATIC = RespError.of("Err wrong static path");
    private static final RespError NO_ELEMENT = RespError.of("ERR array index out of range");

    /// What a member takes besides its name and its value's body, at most.
    private static final int MEMBER_BYTES = 17;

    /// {@return the placement for a path} The matches of the call are then those of the placement.
    static Placement find(JsonCall call, JsonPath path, boolean mayReplace, boolean mayAdd) {
        boolean exists = call.select(path).count() > 0;
        if (exists && mayReplace) {
            return MATCHES;
        }
        if (!mayAdd) {
            return NOWHERE;
        }
        check(path.isStatic(), NOT_STATIC);
        if (exists) {
            return NOWHERE;
        }
        check(path.lastName() != null, NO_ELEMENT);
        JsonMatches parents = call.selectParents(path);
        return parents.count() > 0 && call.document().kind(parents.node(0)) == JsonKind.OBJECT
                ? NEW_MEMBER
                : NOWHERE;
    }

    /// Refuses a draft that would make the document too deep.
    ///
    /// @return how many bytes it adds
    long addedBytes(JsonCall call, JsonPath path, JsonDocument draft) {
        if (this == NOWHERE) {
            return 0;
        }
        JsonMatches matches = call.matches();
        call.requireDepth(matches.depthMax() + (this == NEW_MEMBER ? 1 : 0));
        long each = draft.treeBytes(draft.root());
        long bytes = this == NEW_MEMBER ? (long) MEMBER_BYTES + lastName(path).length : 0;
        for (int i = 0; i < matches.count(); i++) {
            bytes += matches.node(i) == NONE ? 0 : each;
        }
        return bytes;
    }

    /// {@return what the values that are replaced take} Matches that overlap count as nothing.
    ///
    /// @param patch null unless it is merged into them
    JsonGrowth growth(JsonCall call, @Nullable JsonDocument patch) {
        var growth = new JsonGrowth(call.document());
        if (this == MATCHES && !call.changes().nest() && !call.matches().repeats()) {
            for (int node : call.matches().sortedNodes()) {
                if (patch == null) {
                    growth.set(node);
                } else {
                    call.spend(patch.usedBytes() / Long.BYTES);
                    growth.merge(node, patch, patch.root());
                }
            }
            call.spend(growth.freedBytes() / Long.BYTES);
        }
        return growth;
    }

    /// Puts the draft at one of the placement's matches, unless an earlier change has made that impossible.
    ///
    /// @return whether it did
    boolean put(JsonCall call, JsonEditor editor, int node, JsonPath path, JsonDocument draft) {
        if (node == NONE) {
            return false;
        }
        if (this == MATCHES) {
            editor.set(node, draft, draft.root());
            return true;
        }
        JsonDocument document = call.document();
        if (document.kind(node) != JsonKind.OBJECT
                || document.member(node, lastName(path)) != NONE) {
            return false;
        }
        editor.set(editor.addMember(node, lastName(path)), draft, draft.root());
        return true;
    }

    private static byte[] lastName(JsonPath path) {
        return Objects.requireNonNull(path.lastName());
    }
}
