// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.observe.BuiltInModule;
import dev.dunlin.node.resp.ReplyWriter;

/// The reply of MODULE LIST, which is also a part of the reply of HELLO.
///
/// Thread: the node's loop.
public final class ModuleList {
    private ModuleList() {}

    public static void write(ReplyWriter reply) {
        BuiltInModule[] modules = BuiltInModule.values();
        reply.array(modules.length);
        for (BuiltInModule module : modules) {
            reply.map(4);
            reply.bulk("name");
            reply.bulk(module.moduleName());
            reply.bulk("ver");
            reply.integer(module.version());
            reply.bulk("path");
            reply.bulk("");
            reply.bulk("args");
            reply.array(0);
        }
    }
}
