// SPDX-License-Identifier: Apache-2.0
/// The messages of the cluster bus as values, and the codec between them and bytes.
///
/// Read [BusMessage] first, the kinds of message; then [BusHeader], what almost every message says
/// about its sender; then [BusCodec]. Only the codec knows offsets and Netty's buffers; the
/// messages are plain records.
@NullMarked
package dev.dunlin.clusterbus.wire;

import org.jspecify.annotations.NullMarked;
