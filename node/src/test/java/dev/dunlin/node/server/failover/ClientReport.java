// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import java.util.List;

/// What a client went through while a primary was killed.
///
/// @param slots       slots that it wrote to before and after
/// @param writes      single writes that were acknowledged, from before the kill until after the takeover
/// @param errors      errors that the client reported until the takeover was seen
/// @param recoveredMs how long after the takeover every slot had been written to again
/// @param failures    keys that it could not write or read back before its deadline, although it kept trying
/// @param lastError   the last error of all, empty if there was none
record ClientReport(
        int slots,
        int writes,
        int errors,
        long recoveredMs,
        List<String> failures,
        String lastError) {}
