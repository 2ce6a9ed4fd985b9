// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.path;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A Java agent that records the calls of a node's loop. Each turn with a string command becomes a line of a file.
///
/// It adds a call to the start of each method of Dunlin and Netty, and before each of their calls to the JDK or to
/// native code. A debugger would slow the node down so much that its timers and time limits would change the path.
///
/// Thread: any thread loads classes. The loop of the process's only node owns the recorded calls.
public final class TraceAgent implements ClassFileTransformer {
    private static final ClassDesc SELF = ClassDesc.of(TraceAgent.class.getName());
    private static final MethodTypeDesc TAKES_CALL = MethodTypeDesc.of(CD_void, CD_String);
    private static final int CALLS_MAX = 100_000;
    private static final List<String> CALLS = new ArrayList<>();

    private static Path file = Path.of("");
    private static volatile @Nullable Thread loop;

    private TraceAgent() {}

    /// @param directory gets the file, which is named after the process id
    public static void premain(String directory, Instrumentation jvm) throws IOException {
        file = Files.createFile(Path.of(directory, Long.toString(ProcessHandle.current().pid())));
        jvm.addTransformer(new TraceAgent());
    }

    /// Called by the changed classes.
    public static void onCall(String call) {
        if (Thread.currentThread().equals(loop) && CALLS.size() < CALLS_MAX) {
            CALLS.add(call);
        }
    }

    /// Called by the changed classes before a thread waits for its sockets.
    public static void onWait(String call) throws IOException {
        if (Thread.currentThread().getName().startsWith("node-")) {
            loop = Thread.currentThread();
            CALLS.add(call);
            if (CALLS.stream().anyMatch(each -> each.contains(".command.string."))) {
                Files.writeString(file, String.join(" ", CALLS) + "\n", StandardOpenOption.APPEND);
            }
            CALLS.clear();
        }
    }

    /// Stack maps are copied: the added code leaves them valid, and computing them would read other classes.
    @Override
    public byte @Nullable [] transform(
            ClassLoader loader,
            String name,
            Class<?> redefined,
            ProtectionDomain domain,
            byte[] bytes) {
        if (!isTraced(name)) {
            return null;
        }
        try {
            return traced(name, bytes);
        } catch (RuntimeException e) {
            // The JVM would ignore it, and the counts would lack this class.
            System.err.println("cannot trace " + name + ": " + e);
            Runtime.getRuntime().halt(1);
            throw e;
        }
    }

    private static byte[] traced(String name, byte[] bytes) {
        var files =
                ClassFile.of(
                        ClassFile.StackMapsOption.DROP_STACK_MAPS,
                        ClassFile.DebugElementsOption.DROP_DEBUG);
        ClassModel type = files.parse(bytes);
        Set<String> natives =
                type.methods().stream()
                        .filter(method -> method.flags().has(AccessFlag.NATIVE))
                        .map(method -> describe(name, method.methodName(), method.methodType(), 0))
                        .collect(Collectors.toSet());
        return files.transformClass(
                type,
                ClassTransform.transformingMethods((method, part) -> {
                    if (part instanceof CodeAttribute code) {
                        method.withCode(out -> copyTraced(name, code, natives, out));
                    } else {
                        method.with(part);
                    }
                }));
    }

    private static void copyTraced(
            String type, CodeAttribute code, Set<String> natives, CodeBuilder out) {
        MethodModel method = code.parent().orElseThrow();
        out.ldc(describe(type, method.methodName(), method.methodType(), code.codeLength()))
                .invokestatic(SELF, "onCall", TAKES_CALL);
        for (CodeElement element : code) {
            if (element instanceof InvokeInstruction invoke) {
                String owner = invoke.owner().asInternalName();
                String call = describe(owner, invoke.name(), invoke.type(), 0);
                if (!isTraced(owner) || natives.contains(call)) {
                    out.ldc(call)
                            .invokestatic(
                                    SELF,
                                    call.contains(".epollWait") ? "onWait" : "onCall",
                                    TAKES_CALL);
                }
            }
            out.with(element);
        }
        code.findAttribute(Attributes.stackMapTable())
                .ifPresent(maps -> out.with(StackMapTableAttribute.of(maps.entries())));
    }

    /// The classes of `io.netty.internal` are BoringSSL's native methods.
    private static boolean isTraced(String type) {
        return type.startsWith("dev/dunlin/")
                || (type.startsWith("io/netty/") && !type.startsWith("io/netty/internal/"));
    }

    private static String describe(
            String type, Utf8Entry method, Utf8Entry signature, int codeBytes) {
        return type.replace('/', '.')
                + "."
                + method.stringValue()
                + ","
                + signature.stringValue()
                + ","
                + codeBytes;
    }
}
