// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit.queue;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A JVM that runs test classes of one module, one at a time.
///
/// Thread: the one that has created it.
final class Fork implements Closeable {
    /// For the start, and for the end.
    private static final int WAIT_SECONDS = 120;

    private final Process process;
    private final Socket socket;

    /// @param number differs from that of all other running forks, because it chooses the range of ports
    /// @param output gets all that the JVM prints
    Fork(TestModule module, int number, String tags, List<String> properties, Path output)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String option : module.jvmOptions()) {
            command.add(option.replace("${surefire.forkNumber}", Integer.toString(number)));
        }
        command.addAll(properties);
        String excluded = module.excludedTags().replace(',', '|');
        Files.createDirectories(module.reports());
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            command.add(ForkMain.class.getName());
            command.add(Integer.toString(listener.getLocalPort()));
            command.add(excluded.isEmpty() ? tags : "(" + tags + ") & !(" + excluded + ")");
            var builder = new ProcessBuilder(command).directory(module.directory().toFile());
            builder.environment().putAll(module.environment());
            process =
                    builder.redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                            .start();
            socket = accept(listener, process);
            socket.setTcpNoDelay(true);
        }
    }

    private static Socket accept(ServerSocket listener, Process process) throws IOException {
        listener.setSoTimeout(1000);
        for (int seconds = 1; ; seconds++) {
            try {
                return listener.accept();
            } catch (SocketTimeoutException e) {
                if (!process.isAlive() || seconds == WAIT_SECONDS) {
                    process.destroyForcibly();
                    throw new IOException("the JVM did not start", e);
                }
            }
        }
    }

    /// @param report is written if a test fails
    /// @param xml is written unless the tags exclude all tests of the class
    /// @throws IOException if the JVM has ended
    Counts run(String name, Path report, Path xml) throws IOException {
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeUTF(name);
        out.writeUTF(report.toString());
        out.writeUTF(xml.toString());
        var in = new DataInputStream(socket.getInputStream());
        return new Counts(in.readLong(), in.readLong(), in.readLong());
    }

    @Override
    public void close() throws IOException {
        socket.close();
        process.onExit().completeOnTimeout(process, WAIT_SECONDS, TimeUnit.SECONDS).join();
        int status = process.destroyForcibly().onExit().join().exitValue();
        if (status != 0) {
            throw new IOException("the JVM ended with status " + status);
        }
    }
}
