// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/// A Java agent that makes allocations of buffers fail at random, in every thread of a node's process, while a certain file exists.
///
/// A few places allocate thousands of times as often as all others. To reach the others too, the chance depends on the place: its n-th
/// allocation fails once in [#RARE] + n times. With [#failOnlyIn], nothing is left to chance.
public final class Shortage implements ClassFileTransformer {
    public static final String MESSAGE = "as the test wants";

    private static final int RARE = 12;
    private static final int CALLERS = 3;

    /// Classes, and their methods that every new or growing buffer passes through.
    private static final Map<String, Set<String>> ALLOCATING =
            Map.of(
                    "io/netty/buffer/AbstractByteBufAllocator",
                            Set.of("validate", "calculateNewCapacity"),
                    "dev/dunlin/formats/memory/NativeRegion", Set.of("reserve"));

    private static final Map<List<String>, Integer> ALLOCATIONS = new ConcurrentHashMap<>();
    private static volatile @Nullable Path trigger;

    private Shortage() {}

    /// {@return the JVM's option for a process that is short of memory while `file` exists}
    public static String option(Path file) throws IOException {
        var manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", Shortage.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Shortage.class.getProtectionDomain().getCodeSource().getLocation().toString());
        Path jar = Files.createTempFile(file.toAbsolutePath().getParent(), "agent", ".jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return "-javaagent:" + jar + "=" + file;
    }

    /// Until `file` is deleted, lets all allocations of Netty fail that this class asks for, and no others.
    public static void failOnlyIn(String className, Path file) throws IOException {
        Path next = Files.writeString(Path.of(file + ".next"), className);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public static void premain(String file, Instrumentation jvm) {
        trigger = Path.of(file);
        jvm.addTransformer(new Shortage());
    }

    /// Called at the start of every allocation.
    public static void allocating() {
        String className = chosenClass();
        if (className == null) {
            return;
        }
        List<String> place =
                StackWalker.getInstance()
                        .walk(frames ->
                                frames.skip(1)
                                        .filter(frame ->
                                                frame.getClassName().startsWith("dev.dunlin"))
                                        .limit(CALLERS)
                                        .map(frame -> frame.getClassName() + frame.getMethodName())
                                        .toList());
        if (className.isEmpty() ? failsByChance(place) : isNettyIn(className, place)) {
            System.out.println("no memory, " + MESSAGE + ": " + place);
            throw new OutOfMemoryError(MESSAGE);
        }
    }

    /// {@return the content of the file; null while there is none}
    private static @Nullable String chosenClass() {
        Path file = requireNonNull(trigger);
        try {
            return Files.exists(file) ? Files.readString(file) : null;
        } catch (IOException deleted) {
            return null;
        }
    }

    private static boolean failsByChance(List<String> place) {
        int count = ALLOCATIONS.merge(place, 1, Integer::sum);
        return ThreadLocalRandom.current().nextInt(RARE + count) == 0;
    }

    private static boolean isNettyIn(String className, List<String> place) {
        return place.stream().anyMatch(caller -> caller.contains("." + className))
                && !place.getFirst().contains("NativeRegion");
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader,
            String name,
            Class<?> redefined,
            ProtectionDomain domain,
            byte[] bytes) {
        Set<String> methods = ALLOCATING.get(name);
        if (methods == null) {
            return null;
        }
        var asking =
                new CodeTransform() {
                    @Override
                    public void atStart(CodeBuilder code) {
                        code.invokestatic(
                                ClassDesc.of(Shortage.class.getName()),
                                "allocating",
                                ConstantDescs.MTD_void);
                    }

                    @Override
                    public void accept(CodeBuilder code, CodeElement element) {
                        code.with(element);
                    }
                };
        ClassFile files = ClassFile.of();
        return files.transformClass(
                files.parse(bytes),
                ClassTransform.transformingMethodBodies(
                        method -> methods.contains(method.methodName().stringValue()), asking));
    }
}
