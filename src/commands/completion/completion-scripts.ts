/** The completion scripts of bash, zsh and fish, made from the definitions of the verbs. */
import {
  listVisibleOptions,
  verbDefinitions,
  type CliValueDefinition,
  type VerbDefinition,
  type VisibleCliOption,
} from '../verbs.ts';

/**
 * Says which names the shell offers for a placeholder of the help: for `<unit>`, it offers the output of `muster
 * completion --names services`.
 */
const namesFor: Readonly<Record<string, string>> = {
  name: 'prerequisites',
  unit: 'services',
  code: 'codes',
  which: 'boots',
  with: 'comparisons',
};

/**
 * Returns what the shell offers for an option's value or an argument: fixed choices, names or files. `then` is a suffix
 * to append, like the `=` in `name=30s`.
 */
function findCompletions({ choices, form, placeholder }: Value) {
  const [, word = '', then = ''] = /(\w+)(=?)/.exec(form ?? placeholder ?? '') ?? [];
  return { choices: choices?.join(' '), names: namesFor[word], isFile: word === 'file', then };
}

type Value = CliValueDefinition & { readonly form?: string; readonly placeholder?: string | undefined };

const listFlags = ({ short, long }: VisibleCliOption): string[] => (short ? [short, long] : [long]);
const verbNames = verbDefinitions.map(({ name }) => name).join(' ');
const verbsWithHelp = [...verbDefinitions, { name: 'help', description: 'Show the help of a verb.' }];
const renderHeader = (
  shell: string,
): string => `# ${shell} completion of muster, as printed by: muster completion ${shell}
# The names in the prerequisites file come from: muster completion --names prerequisites|services [--config FILE]`;

/** Returns a script that needs only bash 4.4. It never evaluates the command line or a name. */
export function renderBashCompletion(): string {
  return `${renderHeader('bash')}
# What can stand somewhere: of CHOICE..., names KIND, file, anything; = after it: = follows; ...: more may follow.

_muster_expects() { # VERB options|argument|OPTION
  case $1:$2 in
${verbDefinitions.flatMap(bashCases).join('\n')}
    :argument) REPLY='of ${verbNames} help' ;;
    :options) REPLY='of --help --version' ;;
    help:argument) REPLY='of ${verbNames}' ;;
    *) REPLY= ;;
  esac
}

_muster_offer() { # WHAT
  local what=\${1%...} after='' names=() candidate quoted given='' breaks=\${COMP_WORDBREAKS//[^=:]/}
  [[ $what != *= ]] || { after='='; what=\${what%=}; }
  case $what in
    'names '*)
      mapfile -t names < <(command muster completion --names "\${what#* }" "\${config[@]}" 2>/dev/null </dev/null) ;;
    'of '*) read -ra names <<<"\${what#* }" ;;
    file) compopt -o default 2>/dev/null ;;
  esac
  # bash puts the reply in the place of what stands behind the last character that breaks words.
  [[ ! $breaks ]] || given=\${current%"\${current##*["$breaks"]}"}
  for candidate in "\${names[@]}"; do
    candidate=$prefix$candidate
    [[ $candidate == "$current"* ]] || continue
    printf -v quoted %q "\${candidate#"$given"}"
    COMPREPLY+=("$quoted$after")
  done
  [[ ! $after ]] || compopt -o nospace 2>/dev/null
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
      _muster_expects "$verb" "$word"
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
    _muster_expects "$verb" "\${prefix%=}"
  elif [[ $what && ! ( $what == *... && $current == -* ) ]]; then
    REPLY=$what
  elif [[ $current == -* ]]; then
    _muster_expects "$verb" options
  else
    _muster_expects "$verb" argument
  fi
  _muster_offer "$REPLY"
}

complete -F _muster muster
`;
}

function bashCases(verb: VerbDefinition): string[] {
  const line = (place: string, what: string) => `    ${verb.name}:${place}) REPLY='${what}' ;;`;
  const options = listVisibleOptions(verb);
  const values = options
    .filter(({ placeholder }) => placeholder)
    .flatMap(option => listFlags(option).map(flag => line(flag, bashValue(option) + (option.several ? '...' : ''))));
  const argument = verb.argument ? [line('argument', bashValue(verb.argument))] : [];
  return [line('options', `of ${options.map(({ long }) => long).join(' ')}`), ...argument, ...values];
}

function bashValue(value: Value): string {
  const { choices, names, isFile, then } = findCompletions(value);
  if (choices) return `of ${choices}`;
  if (names) return `names ${names}${then}`;
  return isFile ? 'file' : 'anything';
}

/** Returns a script that can be sourced, or saved as `_muster` in a folder of `fpath`. */
export function renderZshCompletion(): string {
  return `#compdef muster
${renderHeader('zsh')}

_muster_names() { # what compadd takes, and KIND
  local -a names config
  local file=\${(Q)\${opt_args[--config]:-\${opt_args[-c]}}}
  [[ -z $file ]] || config=(--config "\${file/#\\~\\//$HOME/}")
  names=("\${(@f)$(command muster completion --names $argv[-1] $config 2>/dev/null </dev/null)}")
  compadd "\${@[1,-2]}" -a names
}

_muster_goes_on() { # OPTION KIND: another value of the last option
  [[ \${words[(R)-*]} == $1 ]] && _muster_names $2
}

_muster_verbs() {
  local -a verbs=(
${verbsWithHelp.map(({ name, description }) => `    ${quoteForZsh(`${name}:${description}`)}`).join('\n')}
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
${verbDefinitions.map(zshCase).join('\n')}
    help) _arguments '1: :_muster_verbs' && ret=0 ;;
  esac
  return ret
}

if [[ $funcstack[1] == _muster ]]; then _muster "$@"; else compdef _muster muster; fi
`;
}

function zshCase(verb: VerbDefinition): string {
  const { name, argument } = verb;
  const specs = listVisibleOptions(verb).flatMap(zshOption);
  if (argument)
    specs.push(`${argument.form.includes('...') ? '*' : '1'}:${argument.description}:${zshValue(argument)}`);
  return [`    ${name}) _arguments`, ...specs.map(quoteForZsh), '&& ret=0 ;;'].join(' \\\n      ');
}

function zshOption(option: VisibleCliOption): string[] {
  const { long, description, placeholder, optional, several } = option;
  const before = zshRepetition(option);
  const what = `[${description.replaceAll(/[[\]\\]/g, '\\$&')}]`;
  if (placeholder === undefined) return listFlags(option).map(flag => `${before}${flag}${what}`);

  const after = `${optional ? '::' : ':'}${placeholder.replaceAll(/[[:\\]/g, '\\$&')}:${zshValue(option)}`;
  const specs = listFlags(option).map(flag => `${before}${flag}${flag === long ? '=' : ''}${what}${after}`);
  return several ? [...specs, `*: : _muster_goes_on ${long} ${findCompletions(option).names}`] : specs;
}

/**
 * Returns the prefix of an option in zsh's `_arguments`: `*` if it may be repeated. Otherwise a prefix like `(-c
 * --config)` makes zsh offer it only once.
 */
function zshRepetition({ short, long, repeatable, several }: VisibleCliOption): string {
  if (repeatable || several) return '*';
  return short ? `(${short} ${long})` : '';
}

function zshValue(value: Value): string {
  const { choices, names, isFile, then } = findCompletions(value);
  if (choices) return `(${choices})`;
  if (names) return `_muster_names${then && ` -S ${then}`} ${names}`;
  return isFile ? '_files' : ' ';
}

function quoteForZsh(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

export function renderFishCompletion(): string {
  return `${renderHeader('fish')}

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
    set -l words (string match -v -- '-*' (commandline -opc))
    test "$words[2]" = "$argv[1]"
end

function __muster_goes_on # OPTION...: whether more of its values may follow
    set -l options (string match -- '-*' (commandline -opc))
    contains -- "$options[-1]" $argv
end

function __muster_follows # OPTION...: whether what is typed stands right behind one of them
    set -l tokens (commandline -opc)
    contains -- "$tokens[-1]" $argv
end

complete -c muster -f
complete -c muster -n "__muster_verb ''" -s h -l help -d 'show this help'
complete -c muster -n "__muster_verb ''" -s V -l version -d 'print the version'
${verbsWithHelp.map(({ name, description }) => `complete -c muster -n "__muster_verb ''" -a ${name} -d ${quoteForFish(description)}`).join('\n')}
complete -c muster -n '__muster_verb help' -a '${verbNames}'
${verbDefinitions.flatMap(fishLines).join('\n')}
`;
}

function fishLines(verb: VerbDefinition): string[] {
  const { name, argument } = verb;
  const when = (more = '') => `complete -c muster -n '__muster_verb ${name}${more}'`;
  const lines = listVisibleOptions(verb).flatMap(option => {
    const { short, long, description, placeholder, optional, several } = option;
    const flag = `${when()}${short ? ` -s ${short.slice(1)}` : ''} -l ${long.slice(2)} -d ${quoteForFish(description)}`;
    const valueIf = (test: string) => when(`; and ${test} ${listFlags(option).join(' ')}`) + fishValue(option);

    if (placeholder === undefined) return flag;
    if (optional) return [flag, valueIf('__muster_follows')];
    if (findCompletions(option).isFile) return `${flag} -r -F`;
    return [`${flag} -x${fishValue(option)}`, ...(several ? [valueIf('__muster_goes_on')] : [])];
  });

  return argument ? [...lines, `${when()}${fishValue(argument)} -d ${quoteForFish(argument.description)}`] : lines;
}

function fishValue(value: Value): string {
  const { choices, names, then } = findCompletions(value);
  const words = choices ?? (names && `(__muster_names ${names})${then}`);
  return words ? ` -a ${quoteForFish(words)}` : '';
}

/** Quotes a text for fish. Inside single quotes, fish needs only backslashes and single quotes escaped. */
function quoteForFish(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
}
