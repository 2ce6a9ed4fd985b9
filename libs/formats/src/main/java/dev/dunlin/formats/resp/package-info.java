// SPDX-License-Identifier: Apache-2.0
/// A small blocking client for RESP2, for tools and tests. It uses only the JDK, and shares no code with the node's encoder.
///
/// Read [RespClient] first, which sends commands; then [Reply], what it returns; then [ReplyReader], which parses a reply.
@NullMarked
package dev.dunlin.formats.resp;

import org.jspecify.annotations.NullMarked;
