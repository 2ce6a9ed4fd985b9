// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

/// Who makes a call.
///
/// @param name for the log; never a secret
public record Caller(String name, Role role) {}
