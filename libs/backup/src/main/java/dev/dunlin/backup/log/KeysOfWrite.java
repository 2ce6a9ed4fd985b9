// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import java.util.List;
import java.util.stream.IntStream;

/// Finds the keys that a logged command changes, without a server to ask. Pure.
public final class KeysOfWrite {
    private KeysOfWrite() {}

    /// {@return the keys of a command of [LoggedCommand#KEYS]}
    public static List<byte[]> of(List<byte[]> words) {
        return positions(words).filter(at -> at < words.size()).mapToObj(words::get).toList();
    }

    /// {@return the databases in which a command changes these keys}
    public static List<Integer> databases(int selected, List<byte[]> words) {
        return switch (CommandText.name(words)) {
            case "MOVE" -> List.of(selected, Integer.parseInt(CommandText.word(words, 2)));
            case "COPY" ->
                    List.of(
                            IntStream.range(4, words.size())
                                    .filter(at -> CommandText.word(words, at - 1).equals("DB"))
                                    .map(at -> Integer.parseInt(CommandText.word(words, at)))
                                    .reduce(selected, (_, last) -> last));
            default -> List.of(selected);
        };
    }

    private static IntStream positions(List<byte[]> words) {
        return switch (CommandText.name(words)) {
            case "DEL", "UNLINK" -> IntStream.range(1, words.size());
            case "MSET", "MSETNX" -> IntStream.range(0, words.size() / 2).map(pair -> 1 + 2 * pair);
            case "JSON.MSET" -> IntStream.range(0, words.size() / 3).map(triple -> 1 + 3 * triple);
            case "MSETEX" -> IntStream.range(0, count(words, 1)).map(pair -> 2 + 2 * pair);
            case "LMPOP", "ZMPOP" -> IntStream.range(2, 2 + count(words, 1));
            case "EVAL", "EVALSHA", "FCALL" -> IntStream.range(3, 3 + count(words, 2));
            case "RENAME", "RENAMENX", "LMOVE", "LMOVEM", "RPOPLPUSH", "SMOVE" ->
                    IntStream.of(1, 2);
            case "COPY", "BITOP", "XGROUP", "PFDEBUG" -> IntStream.of(2);
            case "SORT", "GEORADIUS", "GEORADIUSBYMEMBER" ->
                    IntStream.range(3, words.size())
                            .filter(at ->
                                    List.of("STORE", "STOREDIST")
                                            .contains(CommandText.word(words, at - 1)));
            default -> IntStream.of(1);
        };
    }

    private static int count(List<byte[]> words, int at) {
        return Math.min(words.size(), Integer.parseInt(CommandText.word(words, at)));
    }
}
