// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.text.PlainText;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.session.StoredItems;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.ReadLibraryRequest;
import dev.dunlin.controlplane.v1.SetLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl function`.
@Command(
        name = "function",
        description = {
            "Show and change the function libraries of all shards.",
            "Libraries are stored like settings; see config. So a shard has them even after a restart without data."
        },
        footer = {
            "",
            "With a control plane, get and history need the role viewer, and changes need",
            "admin. The nodes' user needs +storedconfig. Reading the code of a library needs",
            "admin too.",
            "",
            "Examples:",
            "  clusterctl function get",
            "  clusterctl function get billing >billing.lua   its code",
            "  clusterctl function set billing.lua",
            "  clusterctl function store billing      store it as the primaries have it",
            "  clusterctl function delete billing",
            "  clusterctl function history",
            "  clusterctl function rollback           take back the last change"
        })
final class FunctionCommand implements Callable<Integer> {
    private static final int FILE_BYTES_MAX = 2 << 20;

    private final Session session;

    /// What to do.
    enum Verb {
        get,
        set,
        store,
        delete,
        history,
        rollback
    }

    @Parameters(index = "0", paramLabel = "VERB", description = "${COMPLETION-CANDIDATES}")
    Verb verb = Verb.get;

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description =
                    "A name for get, store and delete, a file for set, a version for rollback.")
    List<String> arguments = new ArrayList<>();

    @Mixin ChangeOptions change = new ChangeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    FunctionCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        switch (verb) {
            case get, rollback -> StoredItems.requireArguments("function", verb, arguments, 0, 1);
            case set, store -> StoredItems.requireArguments("function", verb, arguments, 1, 1);
            case delete ->
                    StoredItems.requireArguments("function", verb, arguments, 1, Integer.MAX_VALUE);
            case history -> StoredItems.requireArguments("function", verb, arguments, 0, 0);
        }
        ByteString code =
                verb == Verb.set
                        ? read(
                                session.environment()
                                        .workingDirectory()
                                        .resolve(arguments.getFirst()))
                        : ByteString.EMPTY;
        try (Connection connection = session.connect(common)) {
            var items =
                    new StoredItems(
                            session,
                            connection,
                            common.output,
                            change,
                            "function",
                            ItemKind.ITEM_KIND_LIBRARY);
            switch (verb) {
                case get -> get(connection, items);
                case set ->
                        items.change(
                                ChangeConfigurationRequest.newBuilder()
                                        .setSetLibrary(SetLibrary.newBuilder().setCode(code)));
                case store ->
                        items.change(
                                ChangeConfigurationRequest.newBuilder()
                                        .setSetLibrary(
                                                SetLibrary.newBuilder()
                                                        .setName(arguments.getFirst())));
                case delete -> items.remove(arguments);
                case history -> items.history();
                case rollback -> items.rollBack(arguments);
            }
        }
        return ExitCode.OK.status();
    }

    private void get(Connection connection, StoredItems items) {
        if (arguments.isEmpty()) {
            items.get(arguments);
            return;
        }
        ByteString code =
                connection
                        .call(c ->
                                c.configuration()
                                        .readLibrary(
                                                ReadLibraryRequest.newBuilder()
                                                        .setName(arguments.getFirst())
                                                        .build()))
                        .getCode();
        if (common.output == OutputFormat.TABLE && !session.terminal().outIsTerminal()) {
            session.terminal().out().writeBytes(code.toByteArray());
            session.terminal().out().flush();
            return;
        }
        var document = Document.of("Library");
        document.put("metadata", Document.map("name", arguments.getFirst()));
        document.put("spec", Document.map("code", Document.bytes(code)));
        session.print(
                common.output,
                code.toStringUtf8()
                        .lines()
                        .map(line -> Words.printable(line.replace("\t", "    ")) + "\n")
                        .collect(Collectors.joining()),
                document);
    }

    /// {@return the file's bytes, without a byte order mark}
    private static ByteString read(Path file) {
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        } catch (IOException e) {
            throw CliException.usage(
                    "cannot read "
                            + file
                            + ": "
                            + (e instanceof NoSuchFileException ? "no such file" : e.getMessage()),
                    clusterctl("function --help"));
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw CliException.usage(
                    file + " is larger than the whole stored configuration may be (2 MiB)",
                    "redis-cli -x FUNCTION LOAD REPLACE, on each primary");
        }
        try {
            return ByteString.copyFrom(PlainText.raw(bytes), ISO_8859_1);
        } catch (IOException e) {
            throw CliException.usage(
                    "cannot read " + file + ": " + e.getMessage(), clusterctl("function --help"));
        }
    }
}
