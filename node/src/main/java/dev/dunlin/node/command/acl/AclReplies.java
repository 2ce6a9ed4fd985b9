// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.acl.DenialLog;
import dev.dunlin.node.acl.Rights;
import dev.dunlin.node.acl.Selector;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Writes users and denials as ACL shows them.
final class AclReplies {
    private AclReplies() {}

    static void rights(ReplyWriter reply, Rights rights) {
        List<Map<String, String>> selectors =
                rights.selectors().stream().map(Selector::fields).toList();
        reply.map(3L + selectors.getFirst().size());
        reply.bulk("flags");
        reply.set(rights.flags().size());
        rights.flags().forEach(reply::bulk);
        reply.bulk("passwords");
        list(reply, rights.hashes());
        selectors.getFirst().forEach((name, value) -> field(reply, name, value));
        reply.bulk("selectors");
        reply.array(selectors.size() - 1L);
        for (Map<String, String> fields : selectors.subList(1, selectors.size())) {
            reply.map(fields.size());
            fields.forEach((name, value) -> field(reply, name, value));
        }
    }

    static void denial(ReplyWriter reply, DenialLog.Entry entry, long steadyMs) {
        DenialLog.Event event = entry.event();
        reply.map(10);
        field(reply, "count", entry.count());
        field(reply, "reason", event.reason().name().toLowerCase(Locale.ROOT));
        field(reply, "context", event.context());
        field(reply, "object", event.object());
        field(reply, "username", event.user());
        reply.bulk("age-seconds");
        reply.number((steadyMs - entry.updatedMs()) / 1000.0);
        field(reply, "client-info", entry.client());
        field(reply, "entry-id", entry.id());
        field(reply, "timestamp-created", entry.createdUnixMs());
        field(reply, "timestamp-last-updated", entry.updatedUnixMs());
    }

    static void list(ReplyWriter reply, List<String> texts) {
        reply.array(texts.size());
        texts.forEach(text -> bytes(reply, text));
    }

    /// @param text one character for each byte
    static void bytes(ReplyWriter reply, String text) {
        reply.bulk(text.getBytes(ISO_8859_1));
    }

    private static void field(ReplyWriter reply, String name, String value) {
        reply.bulk(name);
        bytes(reply, value);
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }
}
