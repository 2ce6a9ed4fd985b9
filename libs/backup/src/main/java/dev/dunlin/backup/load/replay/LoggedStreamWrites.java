// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.formats.rdb.AutomaticId;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.ArrayList;
import java.util.List;

/// Rewrites the forms of XADD and XTRIM that a primary logs, and that no server accepts from a client. Only an import needs this,
/// into a target that lacks CHANGEFEED APPLY.
///
/// With IDMP or IDMPAUTO, Redis logs a new entry with its id, and a duplicate with `*`.
final class LoggedStreamWrites {
    private LoggedStreamWrites() {}

    /// {@return the commands that have the effect of a logged one; none for a duplicate XADD}
    static List<List<byte[]>> forClient(List<byte[]> command) {
        String name = CommandText.name(command);
        return name.equals("XADD") || name.equals("XTRIM")
                ? splitIdempotent(withoutLimit(command))
                : List.of(command);
    }

    /// An approximate trim is logged as an exact one, but keeps its LIMIT. A replica ignores that.
    private static List<byte[]> withoutLimit(List<byte[]> command) {
        List<byte[]> kept = new ArrayList<>(command.subList(0, 2));
        int at = 2;
        for (int words;
                (words = optionWords(command, at)) > 0 && at + words <= command.size();
                at += words) {
            if (!CommandText.word(command, at).equals("LIMIT")) {
                kept.addAll(command.subList(at, at + words));
            }
        }
        kept.addAll(command.subList(at, command.size()));
        return kept;
    }

    private static List<List<byte[]>> splitIdempotent(List<byte[]> xadd) {
        int option = 0;
        int optionEnd = 0;
        int id = 2;
        for (int words; id < xadd.size() && (words = optionWords(xadd, id)) > 0; id += words) {
            if (CommandText.word(xadd, id).startsWith("IDMP")) {
                option = id;
                optionEnd = id + words;
            }
        }
        if (option == 0 || id >= xadd.size()) {
            return List.of(xadd);
        }
        if (CommandText.word(xadd, id).equals("*")) {
            return List.of();
        }
        byte[] idempotentId =
                optionEnd - option == 3
                        ? xadd.get(option + 2)
                        : automaticId(xadd.subList(id + 1, xadd.size()));
        return List.of(
                ValueCommands.words(xadd.subList(0, option), xadd.subList(optionEnd, xadd.size())),
                ValueCommands.words(
                        "XIDMPRECORD",
                        xadd.get(1),
                        xadd.get(option + 1),
                        idempotentId,
                        xadd.get(id)));
    }

    /// {@return how many words the option at a position has, or 0 if there is none}
    private static int optionWords(List<byte[]> xadd, int at) {
        return switch (CommandText.word(xadd, at)) {
            case "NOMKSTREAM", "KEEPREF", "DELREF", "ACKED" -> 1;
            case "LIMIT", "IDMPAUTO" -> 2;
            case "IDMP" -> 3;
            case "MAXLEN", "MINID" ->
                    List.of("=", "~").contains(CommandText.word(xadd, at + 1)) ? 3 : 2;
            default -> 0;
        };
    }

    private static byte[] automaticId(List<byte[]> pairs) {
        var id = new AutomaticId();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            id.add(pairs.get(i), pairs.get(i + 1));
        }
        return id.finish();
    }
}
