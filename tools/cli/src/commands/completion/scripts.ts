/** What can follow `rfs`. */
export interface Completions {
  /** The commands with their summaries. */
  readonly summaries: ReadonlyMap<string, string>;
  /** The options and verbs of each command except `fs` and `dfs`. */
  readonly options: ReadonlyMap<string, readonly string[]>;
  /** The options of each verb of `fs`. */
  readonly verbs: ReadonlyMap<string, readonly string[]>;
}

/** The verbs of `rfs fs` whose arguments may also be local files. */
const WITH_LOCAL_FILES = [
  '-appendToFile',
  '-copyFromLocal',
  '-copyToLocal',
  '-get',
  '-getmerge',
  '-moveFromLocal',
  '-put',
];

/** Lists the entries of the directory in the word, each with its whole path. They come from the cluster. */
const LIST = 'fs -ls -C';

/** The script for bash. It also works in zsh, after `bashcompinit`. */
export function bashCompletionScript({ summaries, options, verbs }: Completions): string {
  const cases = (of: ReadonlyMap<string, readonly string[]>): string =>
    [...of].map(([name, words]) => `    ${name}) words="${words.join(' ')}" ;;`).join('\n');
  return `# Completion for rfs. Made by: rfs completion bash
_rfs() {
  local word=\${COMP_WORDS[COMP_CWORD]} words='' directory at=1
  COMPREPLY=()
  while [ "$at" -lt "$COMP_CWORD" ]; do
    case \${COMP_WORDS[at]} in
    --config) [ $((at + 1)) -lt "$COMP_CWORD" ] || COMPREPLY=($(compgen -d -- "$word")) ;;
    --loglevel) ;;
    *) break ;;
    esac
    at=$((at + 2))
  done
  [ "$at" -le "$COMP_CWORD" ] || return 0
  if [ "$COMP_CWORD" -eq "$at" ]; then
    COMPREPLY=($(compgen -W '--config --loglevel ${[...summaries.keys()].join(' ')}' -- "$word"))
    return
  fi
  if [ "\${COMP_WORDS[at]}" != fs ] && [ "\${COMP_WORDS[at]}" != dfs ]; then
    case \${COMP_WORDS[at]} in
${cases(options)}
    esac
    COMPREPLY=($(compgen -W "$words" -- "$word") $(compgen -f -- "$word"))
    return
  fi
  if [ "$COMP_CWORD" -eq $((at + 1)) ]; then
    COMPREPLY=($(compgen -W '${[...verbs.keys()].join(' ')}' -- "$word"))
    return
  fi
  case \${COMP_WORDS[at + 1]} in
${cases(verbs)}
  esac
  case $word in
  -*) COMPREPLY=($(compgen -W "$words" -- "$word")) ;;
  *)
    # A directory is usually not the end of the path. zsh has no compopt.
    compopt -o nospace 2> /dev/null
    directory=\${word%"\${word##*/}"}
    local IFS=$'\\n'
    COMPREPLY=($(compgen -W "$(rfs "\${COMP_WORDS[@]:1:$((at - 1))}" ${LIST} "\${directory:-.}" 2> /dev/null)" -- "$word"))
    case \${COMP_WORDS[at + 1]} in
    ${WITH_LOCAL_FILES.join('|')}) COMPREPLY+=($(compgen -f -- "$word")) ;;
    esac
    ;;
  esac
}
complete -o filenames -F _rfs rfs
`;
}

/** The script for zsh, which can run the one for bash. */
export function zshCompletionScript(words: Completions): string {
  return `autoload -Uz compinit bashcompinit && compinit && bashcompinit\n${bashCompletionScript(words)}`;
}

export function fishCompletionScript({ summaries, options, verbs }: Completions): string {
  const lines = [
    '# Completion for rfs. Made by: rfs completion fish',
    'function __rfs_paths',
    "  set -l directory (string replace -r '[^/]*$' '' -- (commandline -ct))",
    '  test -n "$directory"; or set directory .',
    "  set -l config (string match -r -- ' --config +(\\S+)' (commandline -cp))[2]",
    '  set -q config[1]; and set config --config $config',
    `  rfs $config ${LIST} $directory 2> /dev/null`,
    'end',
    'function __rfs_needs_command',
    `  not __fish_seen_subcommand_from ${[...summaries.keys()].join(' ')}`,
    'end',
    'complete -c rfs -f',
    "complete -c rfs -n __rfs_needs_command -l config -x -a '(__fish_complete_directories)'",
    'complete -c rfs -n __rfs_needs_command -l loglevel -x',
  ];
  for (const [name, summary] of summaries) {
    lines.push(`complete -c rfs -n __rfs_needs_command -a ${name} -d ${quoted(summary)}`);
  }
  for (const [name, words] of options) {
    if (words.length > 0) {
      lines.push(`complete -c rfs -F -n '__fish_seen_subcommand_from ${name}' -a ${quoted(words.join(' '))}`);
    }
  }
  const inShell = (condition: string): string => `-n '__fish_seen_subcommand_from fs dfs; and ${condition}'`;
  const all = [...verbs.keys()].join(' ');
  lines.push(`complete -c rfs ${inShell(`not __fish_seen_subcommand_from ${all}`)} -a ${quoted(all)}`);
  lines.push(`complete -c rfs ${inShell(`__fish_seen_subcommand_from ${all}`)} -a '(__rfs_paths)'`);
  for (const [verb, words] of verbs) {
    if (words.length > 0) {
      lines.push(`complete -c rfs ${inShell(`__fish_seen_subcommand_from ${verb}`)} -a ${quoted(words.join(' '))}`);
    }
  }
  lines.push(`complete -c rfs -F ${inShell(`__fish_seen_subcommand_from ${WITH_LOCAL_FILES.join(' ')}`)}`);
  return `${lines.join('\n')}\n`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "\\'")}'`;
}
