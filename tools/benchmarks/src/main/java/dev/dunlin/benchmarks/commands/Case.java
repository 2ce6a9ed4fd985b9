// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import java.util.List;

/// A line of a table on one data set. One pass through its steps is an operation.
///
/// @param label the measured steps as written, unless the line has a label
/// @param isNew it uses an option that not all peers have, so a peer that refuses it is left out
/// @param linear its job grows with the data, although its requests and replies do not
record Case(Data data, String label, List<Step> steps, boolean isNew, boolean linear) {
    /// {@return a unique name, such as `hashes/large HGET $k $m`}
    String name() {
        return data.family() + "/" + data.name() + " " + label;
    }

    Case on(Data other) {
        return new Case(other, label, steps, isNew, linear);
    }
}
