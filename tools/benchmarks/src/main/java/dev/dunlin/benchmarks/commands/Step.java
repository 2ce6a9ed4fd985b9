// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.util.List;

/// One command of a case or of a data set.
///
/// @param text as written in the table
/// @param times expression for how often it is sent
/// @param aside in a case, it is not measured; in a data set, it runs when the data is removed
/// @param ownClient in a data set, each request opens a connection that stays open
/// @param mayBeEmpty nil, 0 or an empty array is a correct reply
record Step(
        String text,
        String times,
        List<Word> words,
        boolean aside,
        boolean ownClient,
        boolean mayBeEmpty) {
    boolean isConstant() {
        return words.stream().allMatch(Word::isConstant);
    }
}
