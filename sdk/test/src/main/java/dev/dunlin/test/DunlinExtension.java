// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// Carries out [DunlinTest], with only those parts of JUnit's API that versions 5 and 6 share.
///
/// Thread: those of JUnit.
final class DunlinExtension
        implements ParameterResolver, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private record Shared(Dunlin dunlin, boolean reset, Semaphore turn) {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Dunlin.class;
    }

    @Override
    public Dunlin resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return shared(context).dunlin();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws InterruptedException {
        Shared shared = shared(context);
        if (shared.reset()) {
            shared.turn().acquire();
            store(context).put(Semaphore.class, shared.turn());
            shared.dunlin().nodes().forEach(DunlinNode::start);
            shared.dunlin().flushAll();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (store(context).remove(Semaphore.class) instanceof Semaphore turn) {
            turn.release();
        }
        closeOwn(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeOwn(context);
    }

    private static void closeOwn(ExtensionContext context) {
        if (store(context).remove(Shared.class) instanceof Shared shared) {
            shared.dunlin().close();
        }
    }

    /// {@return the nodes of the nearest method or class that has the annotation; the first call starts them}
    private synchronized Shared shared(ExtensionContext context) {
        Optional<DunlinTest> annotation =
                context.getElement()
                        .flatMap(element ->
                                AnnotationSupport.findAnnotation(element, DunlinTest.class));
        if (annotation.isEmpty()) {
            return shared(context.getParent().orElseThrow());
        }
        if (store(context).get(Shared.class) instanceof Shared shared) {
            return shared;
        }
        DunlinTest wanted = annotation.get();
        DunlinBuilder builder =
                wanted.shards() == 0 && wanted.replicas() == 0
                        ? Dunlin.node()
                        : Dunlin.cluster(wanted.shards(), wanted.replicas());
        var shared =
                new Shared(
                        builder.config(wanted.config()).start(), wanted.reset(), new Semaphore(1));
        store(context).put(Shared.class, shared);
        return shared;
    }

    /// Each context has a namespace of its own, because a store also answers with the values of its parents.
    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(
                ExtensionContext.Namespace.create(DunlinExtension.class, context.getUniqueId()));
    }
}
