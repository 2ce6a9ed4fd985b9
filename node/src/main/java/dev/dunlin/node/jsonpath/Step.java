// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of a path. It selects nodes from each node that the steps before it have selected.
sealed interface Step {
    /// Selects at most one child.
    sealed interface Single extends Step {}

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Name(byte[] utf8) implements Single {}

    /// A negative index counts from the end.
    record Index(long index) implements Single {}

    /// A bound that was left out is null.
    record Slice(@Nullable Long start, @Nullable Long end, long stride) implements Step {}

    record Wildcard() implements Step {}

    record Filter(Condition condition) implements Step {}

    /// Several selectors in one pair of brackets.
    record Union(List<Step> selectors) implements Step {}

    /// The `..` before a selector: the node, and all nodes below it.
    ///
    /// @param beforeFilter whether that selector is a filter
    record Descendants(boolean beforeFilter) implements Step {}
}
