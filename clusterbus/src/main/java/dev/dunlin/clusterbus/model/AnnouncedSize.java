// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

/// What a primary had when it last said that it serves.
///
/// @param heardMs when that heartbeat arrived
public record AnnouncedSize(long keys, long heardMs) {}
