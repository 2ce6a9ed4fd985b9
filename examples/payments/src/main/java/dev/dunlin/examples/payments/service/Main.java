// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.examples.payments.service;

import com.sun.net.httpserver.HttpServer;
import dev.dunlin.examples.payments.Example;
import dev.dunlin.examples.payments.events.OutboxRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the payment service. It keeps no state of its own, so it may be killed at any time.
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);
    private static final int CONNECTIONS_MAX = 2000;

    private Main() {}

    public static void main(String[] args) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            LOG.error("stopping, because {} has failed", thread.getName(), failure);
            System.exit(1);
        });
        System.setProperty("jdk.httpserver.maxConnections", Integer.toString(CONNECTIONS_MAX));
        System.setProperty(
                "sun.net.httpserver.maxIdleConnections", Integer.toString(CONNECTIONS_MAX));
        System.setProperty("sun.net.httpserver.maxReqTime", "30");
        System.setProperty("sun.net.httpserver.nodelay", "true");

        var ledger = new LedgerQueue();
        var api = new PaymentsApi(new Admission(), ledger);
        Thread.ofPlatform().name("ledger").start(ledger);
        Thread.ofPlatform().name("outbox").start(new OutboxRelay());

        var server =
                HttpServer.create(
                        new InetSocketAddress(
                                InetAddress.ofLiteral(Example.HOST), Example.HTTP_PORT),
                        CONNECTIONS_MAX);
        server.createContext("/", api);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        LOG.info("ready on port {}", Example.HTTP_PORT);
    }
}
