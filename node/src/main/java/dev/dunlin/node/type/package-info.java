// SPDX-License-Identifier: Apache-2.0
/// How each type of value is copied, measured, digested, saved and loaded. Read [TypeMethods] first.
@NullMarked
package dev.dunlin.node.type;

import org.jspecify.annotations.NullMarked;
