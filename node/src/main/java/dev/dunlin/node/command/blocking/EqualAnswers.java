// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.blocking;

import io.netty.buffer.ByteBuf;
import java.util.List;

/// Lets blocked clients that get the same answer share its memory, as thousands in XREAD do after one XADD.
///
/// Thread: owned by the node's loop.
final class EqualAnswers {
    private List<ByteBuf> lastResp2 = List.of();
    private List<ByteBuf> lastResp3 = List.of();

    /// {@return buffers with the bytes of `answer`, which the caller releases and must not change} Takes over `answer`.
    List<ByteBuf> share(List<ByteBuf> answer, boolean resp3) {
        List<ByteBuf> last = resp3 ? lastResp3 : lastResp2;
        if (last.equals(answer)) {
            answer.forEach(ByteBuf::release);
            last.forEach(ByteBuf::retain);
            return last;
        }
        last.forEach(ByteBuf::release);
        answer.forEach(ByteBuf::retain);
        if (resp3) {
            lastResp3 = answer;
        } else {
            lastResp2 = answer;
        }
        return answer;
    }

    /// Forgets the last answers.
    void clear() {
        lastResp2.forEach(ByteBuf::release);
        lastResp3.forEach(ByteBuf::release);
        lastResp2 = List.of();
        lastResp3 = List.of();
    }
}
