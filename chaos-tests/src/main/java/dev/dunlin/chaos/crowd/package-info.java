// SPDX-License-Identifier: Apache-2.0
/// One small node among many clients, some of which behave badly: [Crowd] is the experiment, [CrowdClients] says what the clients do, and
/// [ReplyCounts] counts their replies.
@NullMarked
package dev.dunlin.chaos.crowd;

import org.jspecify.annotations.NullMarked;
