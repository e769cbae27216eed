/** The completion script of each shell. */
import {
  flagParts,
  isNamed,
  verbs,
  visibleOptions,
  type ArgumentDefinition,
  type VerbDefinition,
  type VisibleOption,
} from './verbs.ts';

/** Needs only bash 4.4. It never evaluates the command line or a name. */
export function bashCompletion(): string {
  const names = verbs.map(({ name }) => name);
  return `# bash completion of muster, as printed by: muster completion bash
# The names in the prerequisites file come from: muster completion --names prerequisites|services [--config FILE]
# Words for what can stand somewhere: of CHOICE..., file, prerequisites, services; = after it: = follows; ...: more may follow.

_muster_value() { # VERB OPTION: what its value is
  case $1:$2 in
${verbs.flatMap(valueCases).join('\n')}
    *) REPLY= ;;
  esac
}

_muster_argument() { # VERB: what stands beside its options
  case $1 in
${verbs.flatMap(argumentCase).join('\n')}
    '') REPLY='of ${[...names, 'help'].join(' ')}' ;;
    help) REPLY='of ${names.join(' ')}' ;;
    *) REPLY= ;;
  esac
}

_muster_options() { # VERB
  case $1 in
${verbs.map(optionsCase).join('\n')}
    '') REPLY='of --help --version' ;;
    *) REPLY= ;;
  esac
}
${code}`;
}

const code = `
_muster_offer() { # CANDIDATE...
  local candidate quoted given='' breaks=\${COMP_WORDBREAKS//[^=:]/}
  # bash puts the reply in the place of what stands behind the last character that breaks words.
  [[ ! $breaks ]] || given=\${current%"\${current##*["$breaks"]}"}
  for candidate; do
    candidate=$prefix$candidate
    [[ $candidate == "$current"* ]] || continue
    printf -v quoted %q "\${candidate#"$given"}"
    COMPREPLY+=("$quoted$after")
  done
  [[ ! $after ]] || compopt -o nospace 2>/dev/null
}

_muster_complete() { # WHAT
  local what=\${1%...} after='' names=()
  [[ $what != *= ]] || { after='='; what=\${what%=}; }
  case $what in
    prerequisites | services | codes | boots | comparisons)
      mapfile -t names < <(command muster completion --names "$what" "\${config[@]}" 2>/dev/null </dev/null)
      ;;
    'of '*) read -ra names <<<"\${what#of }" ;;
    file) compopt -o default 2>/dev/null ;;
  esac
  _muster_offer "\${names[@]}"
}

_muster() {
  local IFS=$' \\t\\n' REPLY line=\${COMP_LINE:0:COMP_POINT}
  local words=() config=() verb='' option='' what='' word current prefix=''
  COMPREPLY=()
  read -ra words <<<"$line"
  [[ $line != *[[:space:]] ]] || words+=('')
  current=\${words[-1]}
  for word in "\${words[@]:1:\${#words[@]}-2}"; do
    if [[ $word == -* ]]; then
      option=$word
      _muster_value "$verb" "$word"
      what=$REPLY
      [[ $word != --config=* ]] || config=(--config "\${word#*=}")
    elif [[ $what ]]; then
      [[ $option != -c && $option != --config ]] || config=(--config "\${word/#\\~\\//$HOME/}")
      [[ $what == *... ]] || what=
    elif [[ ! $verb ]]; then
      verb=$word
    fi
  done
  if [[ $current == --*=* ]]; then
    prefix=\${current%%=*}=
    _muster_value "$verb" "\${prefix%=}"
  elif [[ $what && ! ( $what == *... && $current == -* ) ]]; then
    REPLY=$what
  elif [[ $current == -* ]]; then
    _muster_options "$verb"
  else
    _muster_argument "$verb"
  fi
  _muster_complete "$REPLY"
}

complete -F _muster muster
`;

function valueCases(verb: VerbDefinition): string[] {
  return visibleOptions(verb)
    .filter(({ placeholder }) => placeholder !== undefined)
    .map(option => {
      const flags = [option.short, option.long].filter(flag => flag !== undefined);
      const what = `${whatOf(option)}${option.then ?? ''}${option.several ? '...' : ''}`;
      return `    ${flags.map(flag => `${verb.name}:${flag}`).join(' | ')}) REPLY='${what}' ;;`;
    });
}

function argumentCase({ name, argument }: VerbDefinition): string[] {
  return argument ? [`    ${name}) REPLY='${whatOf(argument)}' ;;`] : [];
}

function optionsCase(verb: VerbDefinition): string {
  const longs = visibleOptions(verb).map(({ long }) => long);
  return `    ${verb.name}) REPLY='of ${longs.join(' ')}' ;;`;
}

function whatOf({ choices, value = 'anything' }: ArgumentDefinition | VisibleOption): string {
  if (choices) return `of ${choices.join(' ')}`;
  return isNamed(value) ? `${value}s` : value;
}

/** Source it, or save it as `_muster` in a folder of `fpath`. */
export function zshCompletion(): string {
  const described = verbs.map(({ name, description }) => `    ${quotedForZsh(`${name}:${description}`)}`);
  return `#compdef muster
# zsh completion of muster, as printed by: muster completion zsh
# The names in the prerequisites file come from: muster completion --names prerequisites|services [--config FILE]

_muster_names() { # KIND, and what compadd takes
  local -a names config
  local file=\${(Q)\${opt_args[--config]:-\${opt_args[-c]}}}
  [[ -z $file ]] || config=(--config "\${file/#\\~\\//$HOME/}")
  names=("\${(@f)$(command muster completion --names $1 $config 2>/dev/null </dev/null)}")
  compadd "\${@:2}" -a names
}
_muster_prerequisites() { _muster_names prerequisites "$@" }
_muster_services() { _muster_names services "$@" }
_muster_codes() { _muster_names codes "$@" }
_muster_boots() { _muster_names boots "$@" }
_muster_comparisons() { _muster_names comparisons "$@" }

_muster_goes_on() { # OPTION KIND: another value of the last option
  [[ \${words[(R)-*]} == $1 ]] && _muster_names $2
}

_muster_verbs() {
  local -a verbs=(
${described.join('\n')}
    'help:Show the help of a verb.'
  )
  _describe -t verbs verb verbs
}

_muster() {
  local curcontext=$curcontext state line ret=1
  typeset -A opt_args
  _arguments -C '(- *)'{-h,--help}'[show this]' '(- *)'{-V,--version}'[print the version]' \\
    '1: :_muster_verbs' '*:: :->rest' && ret=0
  [[ $state == rest ]] || return ret
  case $words[1] in
${verbs.map(verbCase).join('\n')}
    help) _arguments '1: :_muster_verbs' && ret=0 ;;
  esac
  return ret
}

if [[ $funcstack[1] == _muster ]]; then _muster "$@"; else compdef _muster muster; fi
`;
}

function verbCase(verb: VerbDefinition): string {
  const specs = [...visibleOptions(verb).flatMap(optionSpecs), ...argumentSpecs(verb)];
  return [`    ${verb.name})`, '      _arguments \\', ...specs.map(spec => `        ${quotedForZsh(spec)} \\`)]
    .concat('        && ret=0', '      ;;')
    .join('\n');
}

function optionSpecs(option: VisibleOption): string[] {
  const { short, long, description, placeholder, optional, each, several } = option;
  const flags = [short, long].filter(flag => flag !== undefined);
  const before = each || several ? '*' : flags.length > 1 ? `(${flags.join(' ')})` : '';
  const what = `[${description.replaceAll(/[[\]\\]/g, '\\$&')}]`;
  if (placeholder === undefined) return flags.map(flag => `${before}${flag}${what}`);
  const after = `${optional ? '::' : ':'}${placeholder.replaceAll(/[[:\\]/g, '\\$&')}:${actionOf(option)}`;
  return flags.map(flag => `${before}${flag}${flag === long ? '=' : ''}${what}${after}`);
}

function argumentSpecs({ argument, ...verb }: VerbDefinition): string[] {
  const goingOn = verb.options
    .map(option => ({ ...option, ...flagParts(option.flags) }))
    .filter(({ several }) => several)
    .map(({ long, value = '' }) => `*: : _muster_goes_on ${long} ${value}s`);
  if (!argument) return goingOn;
  return [`${argument.form.includes('...') ? '*' : '1'}:${argument.description}:${actionOf(argument)}`];
}

function actionOf({ choices, value, ...rest }: ArgumentDefinition | VisibleOption): string {
  if (choices) return `(${choices.join(' ')})`;
  const then = 'then' in rest ? ` -S ${rest.then}` : '';
  if (isNamed(value)) return `_muster_${value}s${then}`;
  return value === 'file' ? '_files' : ' ';
}

function quotedForZsh(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

export function fishCompletion(): string {
  const described = [...verbs, { name: 'help', description: 'Show the help of a verb.' }];
  return `# fish completion of muster, as printed by: muster completion fish
# The names in the prerequisites file come from: muster completion --names prerequisites|services [--config FILE]

function __muster_names # KIND
    set -l config
    set -l before
    for token in (commandline -opc)
        if contains -- "$before" -c --config
            set config --config (string replace -r '^~/' "$HOME/" -- $token)
        else if string match -q -- '--config=*' $token
            set config --config (string replace -- '--config=' '' $token)
        end
        set before $token
    end
    command muster completion --names $argv[1] $config 2>/dev/null </dev/null
end

function __muster_verb # VERB: whether that is the verb of the line; '': whether it has none yet
    set -l tokens (commandline -opc)
    for token in $tokens[2..-1]
        if not string match -q -- '-*' $token
            test "$token" = "$argv[1]"
            return
        end
    end
    test -z "$argv[1]"
end

function __muster_goes_on # OPTION...: whether more of its values may follow
    set -l last
    for token in (commandline -opc)
        if string match -q -- '-*' $token
            set last $token
        end
    end
    contains -- "$last" $argv
end

function __muster_follows # OPTION...: whether what is typed stands right behind one of them
    set -l tokens (commandline -opc)
    contains -- "$tokens[-1]" $argv
end

complete -c muster -f
complete -c muster -n "__muster_verb ''" -s h -l help -d 'show this help'
complete -c muster -n "__muster_verb ''" -s V -l version -d 'print the version'
${described.map(({ name, description }) => `complete -c muster -n "__muster_verb ''" -a ${name} -d ${quotedForFish(description)}`).join('\n')}
complete -c muster -n '__muster_verb help' -a '${verbs.map(({ name }) => name).join(' ')}'
${verbs.flatMap(verbLines).join('\n')}
`;
}

function verbLines(verb: VerbDefinition): string[] {
  const start = `complete -c muster -n '__muster_verb ${verb.name}'`;
  const options = visibleOptions(verb);
  return [
    ...options.map(option => `${start}${optionWords(option)}`),
    ...options.flatMap(option => {
      const condition = option.several ? '__muster_goes_on' : option.optional ? '__muster_follows' : undefined;
      if (condition === undefined) return [];
      const names = [option.short, option.long].filter(name => name !== undefined).join(' ');
      return `complete -c muster -n '__muster_verb ${verb.name}; and ${condition} ${names}'${valueWords(option)}`;
    }),
    ...(verb.argument ? [`${start}${valueWords(verb.argument)} -d ${quotedForFish(verb.argument.description)}`] : []),
  ];
}

function optionWords(option: VisibleOption): string {
  const { short, long, description, placeholder, optional } = option;
  const flags = `${short === undefined ? '' : ` -s ${short.slice(1)}`} -l ${long.slice(2)} -d ${quotedForFish(description)}`;
  if (placeholder === undefined || optional) return flags;
  return option.value === 'file' ? `${flags} -r -F` : `${flags} -x${valueWords(option)}`;
}

function valueWords({ choices, value, ...rest }: ArgumentDefinition | VisibleOption): string {
  if (choices) return ` -a ${quotedForFish(choices.join(' '))}`;
  if (!isNamed(value)) return '';
  const names = `__muster_names ${value}s`;
  const then = 'then' in rest ? rest.then : undefined;
  return ` -a ${quotedForFish(then === undefined ? `(${names})` : `(${names} | string replace -r '$' '${then}')`)}`;
}

/** In single quotes fish knows \\\\ and \\' only. */
function quotedForFish(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
}
