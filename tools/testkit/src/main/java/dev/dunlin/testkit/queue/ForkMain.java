// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// The program of a [Fork]. It reads a class's name and the paths of its reports, runs it, and replies with the [Counts].
///
/// It uses a socket, because the tests' child processes may inherit the standard streams.
public final class ForkMain {
    private static final int STACK_LINES = 30;

    private ForkMain() {}

    /// @param args the queue's port, and a tag expression
    public static void main(String[] args) {
        int status = 0;
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]))) {
            serve(socket, args[1]);
        } catch (EOFException closed) {
            System.out.println("== no class is left");
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace(System.out);
            status = 1;
        }
        // Tests may have left threads running.
        System.exit(status);
    }

    private static void serve(Socket socket, String tags) throws IOException {
        socket.setTcpNoDelay(true);
        var in = new DataInputStream(socket.getInputStream());
        var out = new DataOutputStream(socket.getOutputStream());
        Launcher launcher = LauncherFactory.create();
        while (true) {
            String name = in.readUTF();
            Path report = Path.of(in.readUTF());
            Path xml = Path.of(in.readUTF());
            System.out.println("== " + name);
            var xmlReport = new XmlReport(name);
            var listener = new SummaryGeneratingListener();
            launcher.execute(
                    LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(name))
                            .filters(TagFilter.includeTags(tags))
                            .build(),
                    listener,
                    xmlReport);
            xmlReport.write(xml);
            TestExecutionSummary summary = listener.getSummary();
            if (summary.getTotalFailureCount() > 0) {
                try (var writer = new PrintWriter(Files.newBufferedWriter(report))) {
                    summary.printFailuresTo(writer, STACK_LINES);
                }
            }
            out.writeLong(summary.getTestsSucceededCount());
            out.writeLong(summary.getTotalFailureCount());
            out.writeLong(
                    summary.getTestsSkippedCount()
                            + summary.getTestsAbortedCount()
                            + summary.getContainersAbortedCount());
        }
    }
}
