// SPDX-License-Identifier: Apache-2.0
/// Text that people and other programs read or write: what a text file may contain ([PlainText]), how any text is shown safely
/// ([Escapes]), and the words by which one program recognizes a message of another ([Phrase]).
@NullMarked
package dev.dunlin.base.text;

import org.jspecify.annotations.NullMarked;
