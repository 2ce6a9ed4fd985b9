// SPDX-License-Identifier: Apache-2.0
/// From the text of a script to a class of JVM bytecode.
///
/// ```
/// text -> [Lexer] -> [Parser] -> [Expression], [Statement] -> [NumberTypes] -> [StatementCode], [ExpressionCode] -> [Compiler]
/// ```
///
/// For the interpreter, [Source] passes the same tree to [StatementInstructions] and [ExpressionInstructions].
@NullMarked
package dev.dunlin.lua.compile;

import org.jspecify.annotations.NullMarked;
