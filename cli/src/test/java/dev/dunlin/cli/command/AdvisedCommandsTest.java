// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.advice.AdvisedCommand.Target;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.command.ProductSources.Element;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.remedy.Remedies;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Reads the product's sources, so that it also covers advice that no other test provokes.
class AdvisedCommandsTest {
    /// Stands for an argument that is not a literal.
    private static final String VALUE = "VALUE";

    /// Stands for an array of arguments, which may be empty.
    private static final String ARRAY = "ARRAY";

    /// One of these fits each option and parameter.
    private static final List<String> SAMPLES =
            List.of("1", "lossless", "2027-01-01T00:00:00Z", "a=1");

    private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z]+");

    private final CommandLine root =
            Commands.commandLine(
                    new Session(
                            Cli.unattended(OutputStream.nullOutputStream()),
                            new Environment(Path.of("."), Path.of("."), Map.of())));

    /// The node is missing, because its replies and its log are only text.
    private static final List<Element> SOURCES =
            ProductSources.of("cli", "controlplane", "libs/backup", "libs/base", "libs/formats");

    @Test
    void givenTheSources_whenAStringNamesACommand_thenItIsHelpText() {
        var bare =
                Pattern.compile(
                        "(?<![\\w/-])clusterctl( $| ("
                                + String.join("|", root.getSubcommands().keySet())
                                + ")(?![\\w-]))");

        assertThat(
                        SOURCES.stream()
                                .filter(element ->
                                        literal(element.tree())
                                                .filter(text -> bare.matcher(text).find())
                                                .isPresent())
                                .map(Element::place))
                .as(
                        "use Advice.clusterctl, or Advice.commandName if the sentence does not advise to run it")
                .isEmpty();
    }

    @Test
    void givenTheSources_whenStringsAreConcatenated_thenNoneIsAdvice() {
        assertThat(
                        SOURCES.stream()
                                .filter(element ->
                                        element.tree() instanceof BinaryTree sum
                                                && sum.getKind() == Tree.Kind.PLUS
                                                && (isAdvice(sum.getLeftOperand())
                                                        || isAdvice(sum.getRightOperand())))
                                .map(Element::place))
                .as("+ leaves only the plain text, which leads to the local cluster; use Advice.of")
                .isEmpty();
    }

    @Test
    void givenEachCommandThatCanBeAdvised_whenCompletedForAnyConnection_thenClusterctlAcceptsIt() {
        Map<AdvisedCommand, String> advised = advisedCommands();
        var refused = new LinkedHashMap<String, String>();
        for (String typed :
                List.of(
                        "status",
                        "status --seed a:1 --user u",
                        "status --server a:1 --tls",
                        "status --dir d",
                        RemediesTest.PAIR)) {
            Remedies remedies = RemediesTest.after(typed);
            advised.forEach((command, place) ->
                    refusalOfAnyArray(remedies.words(command), command.target())
                            .ifPresent(why -> refused.putIfAbsent(place, why)));
        }

        assertThat(advised).hasSizeGreaterThan(150);
        assertThat(refused.entrySet()).isEmpty();
    }

    /// Commands such as `call` accept any words, so the parser alone would not find prose in them.
    @Test
    void givenEachCommandThatCanBeAdvised_whenWordsFollowIt_thenItsLineHasOnlyItsArguments() {
        var literalWords = Pattern.compile("[\\w-]+(?: [\\w=:./-]+)*");
        assertThat(
                        SOURCES.stream()
                                .filter(element ->
                                        element.tree() instanceof MethodInvocationTree call
                                                && (nameOf(call).equals("clusterctl")
                                                        || call.getMethodSelect()
                                                                .toString()
                                                                .equals("Remedy.of"))
                                                && !choices(call.getArguments().getFirst()).stream()
                                                        .allMatch(literalWords.asMatchPredicate()))
                                .map(Element::place))
                .as("words belong beside a command; use Advice.of")
                .isEmpty();

        for (AdvisedCommand command : advisedCommands().keySet()) {
            Advice advice = Advice.of(command, ", then (maybe) again");
            assertThat(advice.commandLines()).isSubsetOf(command.text());
            assertThat(CliException.usage("refused", advice).text().lines())
                    .endsWith("  next: " + command.text(), "        then (maybe) again");
        }
    }

    private Optional<String> refusalOfAnyArray(List<String> words, Target target) {
        List<String> empty = words.stream().filter(word -> !word.equals(ARRAY)).toList();
        var one = new ArrayList<>(empty);
        if (words.contains(ARRAY)) {
            one.add(words.indexOf(ARRAY), VALUE);
        }
        return refusal(empty, target).flatMap(_ -> refusal(one, target));
    }

    /// {@return why no sample in place of the placeholders makes it a valid command}
    private Optional<String> refusal(List<String> words, Target target) {
        String why = "";
        for (String sample : SAMPLES) {
            try {
                root.parseArgs(
                        words.stream()
                                .skip(1)
                                .map(word -> PLACEHOLDER.matcher(word).matches() ? sample : word)
                                .toArray(String[]::new));
                return Optional.empty();
            } catch (CommandLine.ParameterException e) {
                // The operator has typed what is missing here.
                if (target == Target.AS_TYPED
                        && e instanceof CommandLine.MissingParameterException) {
                    return Optional.empty();
                }
                why = String.join(" ", words) + ": " + e.getMessage();
            }
        }
        return Optional.of(why);
    }

    /// {@return each with a place where it is advised}
    private static Map<AdvisedCommand, String> advisedCommands() {
        var commands = new LinkedHashMap<AdvisedCommand, String>();
        for (Element element : SOURCES) {
            // Remedy passes on the words of its callers.
            if (element.tree() instanceof MethodInvocationTree call
                    && nameOf(call).equals("clusterctl")
                    && !element.place().startsWith("Remedy.java")) {
                List<? extends ExpressionTree> given = call.getArguments();
                // Three commands share that class.
                for (String words :
                        element.place().startsWith("StoredItems.java")
                                ? List.of("config", "user", "function")
                                : choices(given.getFirst())) {
                    AdvisedCommand command =
                            Advice.clusterctl(words, values(given.subList(1, given.size())));
                    commands.putIfAbsent(
                            withChainedCalls(command, element.path()), element.place());
                }
            }
        }
        return commands;
    }

    private static AdvisedCommand withChainedCalls(AdvisedCommand command, TreePath path) {
        TreePath outer = path.getParentPath().getParentPath();
        if (!(path.getParentPath().getLeaf() instanceof MemberSelectTree
                && outer.getLeaf() instanceof MethodInvocationTree call)) {
            return command;
        }
        return withChainedCalls(
                switch (nameOf(call)) {
                    case "with" -> command.with(values(call.getArguments()));
                    case "asTyped" -> command.asTyped();
                    case "forOtherCluster" -> command.forOtherCluster();
                    case "forUnknownCluster" -> command.forUnknownCluster();
                    default -> command;
                },
                outer);
    }

    private static Object[] values(List<? extends ExpressionTree> arguments) {
        return arguments.stream()
                .map(argument ->
                        argument.toString().matches("(?s)\\(Object\\[].*|.*\\.toArray\\(\\)")
                                ? ARRAY
                                : choices(argument).getFirst())
                .toArray();
    }

    private static List<String> choices(ExpressionTree tree) {
        return tree instanceof ConditionalExpressionTree either
                ? Stream.of(either.getTrueExpression(), either.getFalseExpression())
                        .flatMap(branch -> choices(branch).stream())
                        .toList()
                : List.of(literal(tree).orElse(VALUE));
    }

    private static boolean isAdvice(ExpressionTree tree) {
        return switch (tree) {
            case ParenthesizedTree inner -> isAdvice(inner.getExpression());
            case ConditionalExpressionTree either ->
                    isAdvice(either.getTrueExpression()) || isAdvice(either.getFalseExpression());
            case MethodInvocationTree call ->
                    nameOf(call).equals("clusterctl")
                            || (call.getMethodSelect() instanceof MemberSelectTree member
                                    && (member.toString().equals("Advice.of")
                                            || isAdvice(member.getExpression())));
            default -> false;
        };
    }

    private static String nameOf(MethodInvocationTree call) {
        return switch (call.getMethodSelect()) {
            case MemberSelectTree member -> member.getIdentifier().toString();
            case IdentifierTree name -> name.getName().toString();
            default -> "";
        };
    }

    private static Optional<String> literal(Tree tree) {
        return tree instanceof LiteralTree literal && literal.getValue() instanceof String text
                ? Optional.of(text)
                : Optional.empty();
    }
}
