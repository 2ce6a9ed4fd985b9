// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

/// What a lossless primary says about its log at one instant. It stays true, however late it is heard (ADR 142).
///
/// @param offset up to where the log is committed; negative if the primary has not committed yet
public record CommittedLog(Lineage lineage, long offset) {}
