// SPDX-License-Identifier: Apache-2.0
/// The directives of redis.conf: which there are, how their values are read, shown and checked, and how a changed file is written back.
///
/// Read [Directives] first, which declares every directive that a node implements; then [Settings],
/// which holds the values of one node; then [ConfigFile], which reads a redis.conf.
@NullMarked
package dev.dunlin.node.config;

import org.jspecify.annotations.NullMarked;
