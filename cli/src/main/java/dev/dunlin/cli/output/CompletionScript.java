// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Shell scripts that complete commands, options and nodes, generated from the commands themselves.
///
/// Where a command wants a node, which its label says, the scripts ask the cluster through
/// `complete-nodes`.
public final class CompletionScript {
    private static final String NODE = "NODE";
    private static final String NODE_AND_WEIGHT = "NODE=W";

    private CompletionScript() {}

    /// {@return the script for bash}
    ///
    /// Bash splits words at colons, so it wants only what follows the last one; see `head`.
    public static String bash(CommandSpec root) {
        var text = new StringBuilder();
        String name = root.name();
        text.append(
                """
                # bash completion for NAME
                _NAME() {
                  local line=${COMP_LINE:0:COMP_POINT}
                  local cur=${line##*[[:space:]]} last values= nodes= files=
                  local -a words
                  read -ra words <<<"${line%"$cur"}"
                  last=${words[${#words[@]}-1]}
                  if [[ $cur == --*=* ]]; then
                    last=${cur%%=*}
                    cur=${cur#*=}
                  fi
                  case ${words[1]:-} in
                """
                        .replace("NAME", name));
        commands(root).forEach((command, spec) -> bashCommand(text, command, spec));
        text.append("    *) values='")
                .append(String.join(" ", commands(root).keySet()))
                .append("' ;;\n");
        text.append(
                """
                  esac
                  if [[ -n $nodes ]]; then
                    values=$(DUNLIN_NO_BUILD=1 "${words[0]}" complete-nodes -- "${words[@]:1}" 2>/dev/null)
                  fi
                  local head=${cur%"${cur##*[$COMP_WORDBREAKS]}"}
                  local -a found=(-W "$values")
                  if [[ -n $files ]]; then
                    compopt -o filenames 2>/dev/null
                    found=(-f)
                  elif [[ $nodes == = ]]; then
                    compopt -o nospace 2>/dev/null
                    found+=(-S =)
                  fi
                  COMPREPLY=()
                  while IFS= read -r last; do
                    COMPREPLY+=("${last#"$head"}")
                  done < <(compgen "${found[@]}" -- "$cur")
                }
                complete -F _NAME NAME
                """
                        .replace("NAME", name));
        return text.toString();
    }

    private static void bashCommand(StringBuilder text, String command, CommandSpec spec) {
        text.append("    ").append(command).append(")\n      case $last in\n");
        for (OptionSpec option : visible(spec)) {
            if (option.arity().max() > 0) {
                text.append("        ")
                        .append(String.join(" | ", option.names()))
                        .append(") ")
                        .append(bashValues(option))
                        .append(" ;;\n");
            }
        }
        String values =
                visible(spec).stream()
                        .flatMap(option -> Stream.of(option.names()))
                        .collect(Collectors.joining(" ", "values='", "'"));
        if (!spec.positionalParameters().isEmpty()) {
            String word = bashValues(spec.positionalParameters().getFirst());
            values = "if [[ $cur == -* ]]; then " + values + "; else " + word + "; fi";
        }
        text.append("        *) ").append(values).append(" ;;\n      esac\n      ;;\n");
    }

    private static String bashValues(ArgSpec argument) {
        var values = candidates(argument);
        if (!values.isEmpty()) {
            return "values='" + String.join(" ", values) + "'";
        }
        return switch (argument.paramLabel()) {
            case NODE -> "nodes=1";
            case NODE_AND_WEIGHT -> "nodes='='";
            case "FILE", "DIR" -> "files=1";
            default -> ":";
        };
    }

    /// {@return the script for zsh}
    public static String zsh(CommandSpec root) {
        var text = new StringBuilder();
        text.append("#compdef ").append(root.name()).append("\n\n");
        text.append(
                """
                _NAME_nodes() {
                  local -a nodes
                  nodes=(${(f)"$(DUNLIN_NO_BUILD=1 $program complete-nodes -- $words 2>/dev/null)"})
                  compadd "$@" -a nodes
                }

                """
                        .replace("NAME", root.name()));
        text.append("_").append(root.name()).append("() {\n");
        text.append("  local program=$words[1]\n");
        text.append("  local context state state_descr line\n");
        text.append("  typeset -A opt_args\n");
        text.append("  _arguments -C '1: :->command' '*:: :->options'\n");
        text.append("  case $state in\n");
        text.append("    command)\n");
        text.append("      local -a commands\n");
        text.append("      commands=(\n");
        commands(root)
                .forEach((name, spec) ->
                        text.append("        ")
                                .append(quote(name + ":" + description(spec)))
                                .append('\n'));
        text.append("      )\n");
        text.append("      _describe -t commands command commands\n");
        text.append("      ;;\n");
        text.append("    options)\n");
        text.append("      case $line[1] in\n");
        commands(root)
                .forEach((name, spec) -> {
                    text.append("        ").append(name).append(")\n");
                    text.append("          _arguments");
                    for (OptionSpec option : visible(spec)) {
                        for (String form : option.names()) {
                            text.append(" \\\n            ")
                                    .append(zshOption(root.name(), option, form));
                        }
                    }
                    var parameters = spec.positionalParameters();
                    text.append(" \\\n            '*: :")
                            .append(
                                    parameters.isEmpty()
                                            ? "_default"
                                            : zshValues(root.name(), parameters.getFirst()))
                            .append("'\n");
                    text.append("          ;;\n");
                });
        text.append("      esac\n");
        text.append("      ;;\n");
        text.append("  esac\n");
        text.append("}\n\n");
        text.append(
                """
                # Found in $fpath, this file is the function, and the first tab has called it.
                if [[ $funcstack[1] == _NAME ]]; then
                  _NAME "$@"
                else
                  compdef _NAME NAME
                fi
                """
                        .replace("NAME", root.name()));
        return text.toString();
    }

    private static String zshOption(String program, OptionSpec option, String form) {
        String words = description(option).replace("[", "(").replace("]", ")").replace(":", " ");
        String value =
                option.arity().max() == 0
                        ? ""
                        : ":"
                                + option.paramLabel().replace(":", " ")
                                + ":"
                                + zshValues(program, option);
        return quote(form + "[" + words + "]" + value);
    }

    private static String zshValues(String program, ArgSpec argument) {
        var values = candidates(argument);
        if (!values.isEmpty()) {
            return "(" + String.join(" ", values) + ")";
        }
        return switch (argument.paramLabel()) {
            case NODE -> "_" + program + "_nodes";
            case NODE_AND_WEIGHT -> "_" + program + "_nodes -S =";
            default -> "_default";
        };
    }

    /// {@return the script for fish}
    public static String fish(CommandSpec root) {
        var text = new StringBuilder();
        String command = root.name();
        String none = "__fish_use_subcommand";
        text.append(
                """
                function __NAME_nodes
                  set -l words (commandline -opc)
                  env DUNLIN_NO_BUILD=1 $words[1] complete-nodes -- $words[2..-1] 2>/dev/null
                end
                """
                        .replace("NAME", command));
        text.append("complete -c ").append(command).append(" -f\n");
        commands(root)
                .forEach((name, spec) -> {
                    fishLine(
                            text,
                            command,
                            none,
                            " -a " + name + " -d " + quoteFish(description(spec)));
                    String inside = "__fish_seen_subcommand_from " + name;
                    for (OptionSpec option : visible(spec)) {
                        fishLine(text, command, inside, fishOption(command, option));
                    }
                    for (var parameter : spec.positionalParameters()) {
                        String values = fishValues(command, parameter);
                        if (!values.isEmpty()) {
                            fishLine(text, command, inside, " -a " + quoteFish(values));
                        }
                    }
                });
        return text.toString();
    }

    private static void fishLine(
            StringBuilder text, String command, String condition, String rest) {
        text.append("complete -c ")
                .append(command)
                .append(" -n ")
                .append(quoteFish(condition))
                .append(rest)
                .append('\n');
    }

    private static String fishOption(String program, OptionSpec option) {
        var text = new StringBuilder();
        for (String form : option.names()) {
            text.append(
                    form.startsWith("--")
                            ? " -l " + form.substring(2)
                            : " -s " + form.substring(1));
        }
        if (option.arity().max() > 0) {
            String values = fishValues(program, option);
            text.append(values.isEmpty() ? " -r -F" : " -x -a " + quoteFish(values));
        }
        return text.append(" -d ").append(quoteFish(description(option))).toString();
    }

    /// {@return the words, or a call that prints them; empty when it is not known which there are}
    private static String fishValues(String program, ArgSpec argument) {
        var values = candidates(argument);
        if (!values.isEmpty()) {
            return String.join(" ", values);
        }
        return switch (argument.paramLabel()) {
            case NODE -> "(__" + program + "_nodes)";
            case NODE_AND_WEIGHT -> "(__" + program + "_nodes)=";
            default -> "";
        };
    }

    private static Map<String, CommandSpec> commands(CommandSpec root) {
        var commands = new LinkedHashMap<String, CommandSpec>();
        root.subcommands()
                .forEach((name, line) -> {
                    if (!line.getCommandSpec().usageMessage().hidden()) {
                        commands.put(name, line.getCommandSpec());
                    }
                });
        return commands;
    }

    private static List<OptionSpec> visible(CommandSpec spec) {
        return spec.options().stream().filter(option -> !option.hidden()).toList();
    }

    private static List<String> candidates(ArgSpec option) {
        var values = new ArrayList<String>();
        Class<?> type = option.type();
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                values.add(String.valueOf(constant));
            }
        }
        return values;
    }

    private static String description(CommandSpec spec) {
        String[] lines = spec.usageMessage().description();
        return lines.length == 0 ? "" : lines[0];
    }

    private static String description(OptionSpec option) {
        String[] lines = option.description();
        return lines.length == 0
                ? ""
                : lines[0].replace("${DEFAULT-VALUE}", String.valueOf(option.defaultValue()));
    }

    /// Quotes text for zsh. A single quote in the text ends the quotes, is escaped, and opens them
    /// again.
    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /// Quotes text for fish, where a backslash works inside single quotes.
    private static String quoteFish(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
