// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import java.util.Map;

/// What answers at the address of a node that was declared lost: that node, or one that was reset or started there since.
///
/// @param info its `INFO`
public record FormerMember(boolean declaredLost, Map<String, String> info) {}
