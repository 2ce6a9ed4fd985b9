// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Finds out which functions of Lua are running, from the JVM's own stack and the frames of interpreters. So compiled code has to keep no record of its lines.
final class LuaStack {
    /// Methods of generated classes that hold the code of a function are named so, followed by its number.
    private static final String BODY = "f_";

    private static final String SCRIPTS = LuaStack.class.getPackageName() + ".compile.Script";

    /// A builtin, or a function that has made a tail call. As in Lua, it counts as a level.
    private static final LuaError.Place WITHOUT_LINE = new LuaError.Place("", -1);

    private static final String BUILTIN = Builtin.class.getName();
    private static final String TAIL_CALL = PendingCall.class.getName();
    private static final String INTERPRETER = Interpreter.class.getName();
    private static final StackWalker WALKER =
            StackWalker.getInstance(Set.of(StackWalker.Option.SHOW_HIDDEN_FRAMES));

    private LuaStack() {}

    /// {@return the places of the innermost functions, innermost first} They end with the running coroutine.
    static List<LuaError.Place> places(long count) {
        return WALKER.walk(frames -> {
            var places = new ArrayList<LuaError.Place>();
            Interpreter interpreter = Interpreter.running();
            var all = frames.iterator();
            while (places.size() < count && all.hasNext()) {
                var frame = all.next();
                String type = frame.getClassName();
                if (type.startsWith(SCRIPTS) && frame.getMethodName().startsWith(BODY)) {
                    String source = frame.toStackTraceElement().getFileName();
                    places.add(
                            new LuaError.Place(
                                    source == null ? "?" : source, frame.getLineNumber()));
                } else if (type.equals(BUILTIN)
                        || (type.equals(TAIL_CALL) && frame.getMethodName().equals("run"))) {
                    places.add(WITHOUT_LINE);
                } else if (interpreter != null
                        && type.equals(INTERPRETER)
                        && frame.getMethodName().equals("runFrames")) {
                    addFrames(interpreter, places, count);
                    if (interpreter.isCoroutine) {
                        break;
                    }
                    interpreter = interpreter.enclosing();
                }
            }
            return places;
        });
    }

    private static void addFrames(
            Interpreter interpreter, List<LuaError.Place> places, long count) {
        for (CallFrame frame = interpreter.innermost();
                frame != null && places.size() < count;
                frame = frame.caller) {
            places.add(frame.place());
            if (frame.isTailCall) {
                places.add(WITHOUT_LINE);
            }
        }
    }
}
