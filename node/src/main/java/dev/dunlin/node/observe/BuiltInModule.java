// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.regex.Pattern;

/// The built-in features that are modules in Redis 8. Tools look for these names in MODULE LIST, HELLO and INFO before they use the commands.
public enum BuiltInModule {
    /// The version is that of RedisBloom 2.8.2, against which the commands are tested.
    BLOOM("bf", 20802, "(bf|cf|cms|topk|tdigest)\\..*"),
    VECTOR_SET("vectorset", 1, "v[a-z]*"),
    /// The version is that of Redis 8.8, whose replies the commands have.
    JSON("ReJSON", 80800, "json\\..*");

    private final String moduleName;
    private final int version;
    private final Pattern commands;

    BuiltInModule(String moduleName, int version, String commands) {
        this.moduleName = moduleName;
        this.version = version;
        this.commands = Pattern.compile(commands);
    }

    public String moduleName() {
        return moduleName;
    }

    public int version() {
        return version;
    }

    /// {@return whether a command that has the flag `module` belongs to this module}
    public boolean hasCommand(String lowerCaseName) {
        return commands.matcher(lowerCaseName).matches();
    }

    public static void writeInfo(InfoText text) {
        for (BuiltInModule module : values()) {
            text.field(
                    "module",
                    "name="
                            + module.moduleName()
                            + ",ver="
                            + module.version()
                            + ",api=1,filters=0,usedby=[],using=[],options=[]");
        }
    }
}
