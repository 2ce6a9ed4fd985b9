// SPDX-License-Identifier: Apache-2.0

/// The paths of the JSON commands: RFC 9535, the forms that Redis adds, and legacy paths (ADR 80).
///
/// Start at `JsonPaths`. `PathParser` turns a text into `Step`s, and `PathEvaluator` applies them to a document.
@NullMarked
package dev.dunlin.node.jsonpath;

import org.jspecify.annotations.NullMarked;
