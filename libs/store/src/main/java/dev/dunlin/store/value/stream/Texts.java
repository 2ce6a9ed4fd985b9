// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

/// Numbered texts in native memory, such as the arguments of a command.
public interface Texts {
    /// {@return the address of a text}
    long address(int number);

    /// {@return the length of a text}
    int bytes(int number);
}
