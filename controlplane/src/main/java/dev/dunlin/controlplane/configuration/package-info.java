// SPDX-License-Identifier: Apache-2.0
/// Compares the settings, ACL users and function libraries of nodes. The rules are pure.
///
/// Read [NodeConfiguration] first; then [ConfigurationCopy], which says what a new node gets, and [Drift], which says where nodes differ.
@NullMarked
package dev.dunlin.controlplane.configuration;

import org.jspecify.annotations.NullMarked;
